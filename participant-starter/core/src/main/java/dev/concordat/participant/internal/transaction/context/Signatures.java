package dev.concordat.participant.internal.transaction.context;

import dev.concordat.participant.internal.transaction.branch.AbortCode;
import dev.concordat.protocol.internal.StructuredField;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.atomic.LongAdder;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/** Signs and verifies the request headers that propagate a context, as contract.md specifies. Thread-safe. */
public final class Signatures {

    public static final Signatures NONE = new Signatures(List.of(), false, InstantSource.system());

    /** The problem type of a refused call, and the reason for which its caller aborts. */
    public static final String REFUSAL = AbortCode.INVALID_SIGNATURE.wireName();

    /** The parameter in which a forwarded call describes the original request. */
    public static final String ORIGIN = "origin";

    private static final String ALGORITHM = "HmacSHA256";
    private static final String SENT = "sent";
    private static final String SIGNATURE = "signature";
    private static final Duration MAX_AGE = Duration.ofMinutes(5);

    /** Part of the wire format. It omits what the lower layers of a client add, such as {@code redirects}. */
    private static final List<String> SIGNED = List.of(
            "branch",
            "cluster",
            "cut",
            "held-by",
            ORIGIN,
            "prepare",
            "rules",
            "saga-timeout",
            SENT,
            "snapshots",
            "steps",
            "timeout");

    /** The result of a verification. */
    public enum Result {
        VALID,
        UNSIGNED,
        INVALID,
        EXPIRED
    }

    private final List<Key> keys;
    private final boolean acceptsUnsigned;
    private final InstantSource clock;
    private final LongAdder acceptedUnsigned = new LongAdder();
    private final LongAdder refused = new LongAdder();

    /** The first secret signs, and all verify. */
    public Signatures(List<String> secrets, boolean acceptsUnsigned, InstantSource clock) {
        this.keys = secrets.stream().map(Key::new).toList();
        this.acceptsUnsigned = acceptsUnsigned;
        this.clock = clock;
    }

    public boolean isEnabled() {
        return !keys.isEmpty();
    }

    /** Whether a value that this starter has formatted has a signature, which must reach no other host. */
    public static boolean isSigned(@Nullable String value) {
        return value != null && value.contains(";" + SIGNATURE + "=");
    }

    /** Returns the value of this header with a signature, or unchanged if there are no secrets. */
    public String sign(String header, String value) {
        if (!isEnabled()) {
            return value;
        }
        String dated = value + ";" + SENT + "=" + clock.instant().getEpochSecond();
        return dated + ";" + SIGNATURE + "="
                + StructuredField.quote(keys.get(0).sign(Item.parse(dated).message(header)));
    }

    /** Returns why a call with this header must be refused, if it must, and counts the call. */
    public Optional<Result> findRefusal(String header, String value) {
        Result result = isEnabled() ? verify(header, value) : Result.VALID;
        if (result == Result.VALID) {
            return Optional.empty();
        }
        boolean accepted = result == Result.UNSIGNED && acceptsUnsigned;
        (accepted ? acceptedUnsigned : refused).increment();
        return accepted ? Optional.empty() : Optional.of(result);
    }

    /** Returns the {@link #ORIGIN} of a header that has a valid signature. */
    public Optional<String> verifiedOrigin(String header, String value) {
        return value.contains(ORIGIN + "=")
                        && verify(header, value) == Result.VALID
                        && Item.parse(value).parameters().get(ORIGIN) instanceof String origin
                ? Optional.of(origin)
                : Optional.empty();
    }

    public long acceptedUnsignedCount() {
        return acceptedUnsigned.sum();
    }

    public long refusedCount() {
        return refused.sum();
    }

    private Result verify(String header, String value) {
        Item item;
        try {
            item = Item.parse(value);
        } catch (IllegalArgumentException malformed) {
            return Result.UNSIGNED;
        }
        Object received = item.parameters().get(SIGNATURE);
        if (received == null) {
            return Result.UNSIGNED;
        }
        String message = item.message(header);
        if (!(item.parameters().get(SENT) instanceof Long sent)
                || keys.stream().noneMatch(key -> isEqual(key.sign(message), received.toString()))) {
            return Result.INVALID;
        }
        return Math.abs(clock.instant().getEpochSecond() - sent) > MAX_AGE.toSeconds() ? Result.EXPIRED : Result.VALID;
    }

    /** Takes a time that does not depend on where the two differ. */
    private static boolean isEqual(String expected, String received) {
        return MessageDigest.isEqual(
                expected.getBytes(StandardCharsets.UTF_8), received.getBytes(StandardCharsets.UTF_8));
    }

    /** Reuses its instances of {@link Mac}, because creating one costs more than a signature. */
    private static final class Key {
        private static final int MAX_IDLE = 16;

        private final SecretKeySpec secret;
        private final Queue<Mac> idle = new ArrayBlockingQueue<>(MAX_IDLE);

        Key(String secret) {
            this.secret = new SecretKeySpec(secret.getBytes(StandardCharsets.UTF_8), ALGORITHM);
        }

        String sign(String message) {
            Mac mac = Objects.requireNonNullElseGet(idle.poll(), this::createMac);
            byte[] signature = mac.doFinal(message.getBytes(StandardCharsets.UTF_8));
            idle.offer(mac);
            return HexFormat.of().formatHex(signature);
        }

        private Mac createMac() {
            try {
                Mac mac = Mac.getInstance(ALGORITHM);
                mac.init(secret);
                return mac;
            } catch (GeneralSecurityException e) {
                throw new IllegalStateException("This JVM cannot compute " + ALGORITHM, e);
            }
        }
    }

    /** A field value as the header's own parser reads it, so that the two cannot disagree about a repeated parameter. */
    private record Item(Object value, Map<String, Object> parameters) {

        static Item parse(String text) {
            StructuredField field = new StructuredField(text);
            Item item = new Item(field.bareItem(), field.parameters());
            field.end();
            return item;
        }

        String message(String header) {
            StringBuilder message = new StringBuilder(header.toLowerCase(Locale.ROOT))
                    .append(':')
                    .append(format(value));
            for (String name : SIGNED) {
                Object parameter = parameters.get(name);
                if (parameter != null) {
                    message.append(';').append(name).append('=').append(format(parameter));
                }
            }
            return message.toString();
        }

        private static String format(Object part) {
            if (part instanceof Boolean flag) {
                return flag ? "?1" : "?0";
            }
            return part instanceof String text ? StructuredField.quote(text) : part.toString();
        }
    }
}
