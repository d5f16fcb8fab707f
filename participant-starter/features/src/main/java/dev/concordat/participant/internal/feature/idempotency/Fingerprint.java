package dev.concordat.participant.internal.feature.idempotency;

import dev.concordat.protocol.internal.Sha256;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.reflect.Field;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The hashes of a call's arguments, which are equal in every process. They are stored, so neither format may change.
 *
 * <p>The first format is in the column {@code arguments_hash}, which is all that running calls and some stored rows have. It cannot describe an entity or a
 * cycle in linear time, and includes fields with default values. The second one is stored with the result, and decides if it is there.
 */
final class Fingerprint {

    private static final int MAX_ADDED_FIELDS = 8;
    private static final int BLOCK_CHARACTERS = 128;

    private final List<@Nullable Object> arguments;
    private final Entities entities;
    private final Hashes own;
    private final @Nullable String firstFormat;
    private final boolean hasNewEntity;
    private final boolean hasNullContainer;
    private final List<String> uncompared;

    /**
     * The second format.
     *
     * @param exact decides if both calls have the same fields
     * @param tolerant omits default values, so that a deployment can add a field
     */
    private record Hashes(String exact, String tolerant, List<String> fields) {
        Hashes(ValueGraph graph) {
            this(graph.exactHash(), graph.hash(field -> true), graph.fieldNames());
        }
    }

    Fingerprint(List<@Nullable Object> arguments, Entities entities) {
        this.arguments = arguments;
        this.entities = entities;
        ValueGraph graph = new ValueGraph(arguments, entities, false);
        this.own = new Hashes(graph);
        this.hasNewEntity = graph.hasNewEntity();
        this.hasNullContainer = graph.hasNullContainer();
        this.uncompared = graph.uncompared();
        ValueGraph first = new ValueGraph(arguments, entities, true);
        this.firstFormat = first.fitsFirstFormat() ? first.hash(field -> false) : null;
    }

    /** Returns the names of the classes that have state which the second format omits. */
    List<String> uncompared() {
        return uncompared;
    }

    /** Returns the value for the column {@code arguments_hash}. */
    String column() {
        return firstFormat == null ? own.tolerant() : firstFormat;
    }

    /** Returns the hashes to store with the result. A retry may pass the very entity that the call saved, or a list that a getter created. */
    List<String> afterCall() {
        List<Hashes> accepted = new ArrayList<>(List.of(own));
        if (hasNullContainer || hasNewEntity) {
            rehash().filter(after -> hasNewEntity || after.tolerant().equals(own.tolerant()))
                    .ifPresent(accepted::add);
        }
        return accepted.stream()
                .flatMap(each -> Stream.of(each.tolerant(), each.exact()))
                .distinct()
                .toList();
    }

    /** Returns empty if the call has grown its arguments past the limit, so that no retry can pass them. */
    private Optional<Hashes> rehash() {
        try {
            return Optional.of(new Hashes(new ValueGraph(arguments, entities, false)));
        } catch (TooManyValuesException grown) {
            return Optional.empty();
        }
    }

    /** Returns the names to store with the result, which tell a later call the fields that a deployment has added. */
    List<String> fieldNames() {
        return own.fields();
    }

    boolean matches(StoredResults.Request stored) {
        Set<String> fields = Set.copyOf(Objects.requireNonNullElse(stored.fields(), List.of()));
        if (stored.arguments().contains(own.exact())) {
            return true;
        }
        return !withoutMarks(fields).equals(withoutMarks(own.fields()))
                && hasSameEmptyFields(Set.copyOf(own.fields()), fields)
                && (stored.arguments().contains(own.tolerant())
                        || stored.arguments()
                                .contains(new ValueGraph(arguments, entities, false)
                                        .withInitialValues(fields)
                                        .hash(field -> true)));
    }

    private static List<String> withoutMarks(Collection<String> fields) {
        return fields.stream().filter(name -> !name.contains("=")).sorted().toList();
    }

    /** The tolerant hash omits both null and empty fields, so that a deployment can add one. In a field of both versions, they differ. */
    private static boolean hasSameEmptyFields(Set<String> own, Set<String> stored) {
        return own.stream()
                .filter(stored::contains)
                .map(name -> name + ValueGraph.EMPTY_MARK)
                .allMatch(mark -> own.contains(mark) == stored.contains(mark));
    }

    /** Compares with a row that has no second format, such as that of a running call. Arguments that the column cannot describe match. */
    boolean matchesColumn(String stored) {
        if (firstFormat == null || firstFormat.equals(stored)) {
            return true;
        }
        ValueGraph graph = new ValueGraph(arguments, entities, true);
        return matchesWithoutDefaults(graph, stored)
                || matchesWithoutDefaults(graph.withInitialValues(Set.of()), stored);
    }

    /** A deployment may have added any of the fields that have their default value. */
    private static boolean matchesWithoutDefaults(ValueGraph graph, String stored) {
        Set<Field> defaults = new LinkedHashSet<>();
        String withoutDefaults = graph.hash(field -> {
            defaults.add(field);
            return true;
        });
        List<Field> fields = new ArrayList<>(defaults);
        if (withoutDefaults.equals(stored)) {
            return true;
        }
        return fields.size() > MAX_ADDED_FIELDS
                ? fields.stream().anyMatch(added -> graph.hash(added::equals).equals(stored))
                : IntStream.range(1, 1 << fields.size())
                        .anyMatch(added -> graph.hash(field -> (added & (1 << fields.indexOf(field))) != 0)
                                .equals(stored));
    }

    /** Returns the SHA-256 hash of the parts and their lengths. */
    static String hash(Stream<String> parts) {
        MessageDigest digest = Sha256.newDigest();
        ByteBuffer block = ByteBuffer.allocate(Character.BYTES * BLOCK_CHARACTERS);
        CharBuffer characters = block.asCharBuffer();
        parts.forEachOrdered(part -> {
            digest.update(block.putInt(0, part.length()).array(), 0, Integer.BYTES);
            for (int from = 0; from < part.length(); from += BLOCK_CHARACTERS) {
                characters.clear().put(part, from, Math.min(part.length(), from + BLOCK_CHARACTERS));
                digest.update(block.array(), 0, Character.BYTES * characters.position());
            }
        });
        return HexFormat.of().formatHex(digest.digest());
    }

    static String hash(InputStream bytes) throws IOException {
        MessageDigest digest = Sha256.newDigest();
        bytes.transferTo(new DigestOutputStream(OutputStream.nullOutputStream(), digest));
        return HexFormat.of().formatHex(digest.digest());
    }

    static String hash(ByteBuffer bytes) {
        MessageDigest digest = Sha256.newDigest();
        digest.update(bytes.duplicate());
        return HexFormat.of().formatHex(digest.digest());
    }
}
