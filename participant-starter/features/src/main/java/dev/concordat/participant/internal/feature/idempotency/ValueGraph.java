package dev.concordat.participant.internal.feature.idempotency;

import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.PriorityBlockingQueue;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The data of a call's arguments, with one node per object, so that hashing takes linear time. It reads fields, because getters have
 * side effects and JSON omits write-only properties.
 */
final class ValueGraph {

    static final String EMPTY_MARK = "=[]";

    private static final String EMPTY = Fingerprint.hash(Stream.empty());
    private static final Set<String> ZEROS = Set.of("=0", "=0.0", "=false", "=\0");

    /** How many references deep each object in a cycle is distinguished by its neighbours. */
    private static final int CYCLE_ROUNDS = 8;

    private final List<@Nullable Object> arguments;
    private final Entities entities;
    private final boolean firstFormat;
    private final IdentityHashMap<Object, Node> known = new IdentityHashMap<>();
    private final List<Node> composites = new ArrayList<>();
    private final Node root;

    /** The nodes that lead to no cycle, each after its parts. */
    private final List<Node> acyclic = new ArrayList<>();

    /** The fields that count as having their default, although it is not zero. */
    private final Set<Part> initial = new HashSet<>();

    private final Set<Class<?>> uncompared = new LinkedHashSet<>();

    private int partCount;
    private boolean hasReference;
    private boolean hasNewEntity;
    private boolean hasNullContainer;
    private boolean hasValue;
    private boolean hasNamelessCaller;

    private record Part(@Nullable Field field, Node node) {}

    private static final class Node {
        /** Null for a simple value, whose description is its text. */
        final @Nullable Object composite;

        final List<Part> parts;
        final List<Node> parents;
        String description;
        int unsortedParts;

        Node(@Nullable Object composite, String description) {
            this.composite = composite;
            this.parts = composite == null ? List.of() : new ArrayList<>(0);
            this.parents = composite == null ? List.of() : new ArrayList<>(0);
            this.description = description;
        }
    }

    /**
     * See {@link Fingerprint} for the formats.
     *
     * @throws TooManyValuesException before anything is hashed
     */
    ValueGraph(List<@Nullable Object> arguments, Entities entities, boolean firstFormat) {
        this.arguments = arguments;
        this.entities = entities;
        this.firstFormat = firstFormat;
        ObjectState state = new ObjectState(entities, firstFormat, uncompared::add);
        this.root = node(arguments);
        for (int i = 0; i < composites.size(); i++) {
            Node node = composites.get(i);
            Object value = Objects.requireNonNull(node.composite);
            // A read-only view can hide a lazy collection.
            entities.withoutLoading(() -> {
                        TooManyValuesException.check((long) partCount + ObjectState.elementCount(value));
                        state.forEachPart(value, (field, part) -> add(node, field, part));
                    })
                    .ifPresent(association -> {
                        hasReference = true;
                        uncompared.add(value.getClass());
                    });
        }
        sortPartsFirst();
    }

    boolean fitsFirstFormat() {
        return !hasReference && acyclic.size() == composites.size();
    }

    /** Returns the names of the classes that have state which no hash covers. */
    List<String> uncompared() {
        return uncompared.stream().map(Class::getName).toList();
    }

    /** Whether an entity has no id yet, so that its fields were read. */
    boolean hasNewEntity() {
        return hasNewEntity;
    }

    /** Whether equal hashes show the same caller. They do not without any value, or with a token that is reduced to an empty name. */
    boolean identifiesCaller() {
        return hasValue && !hasNamelessCaller;
    }

    /** Whether a getter may yet fill a field with an empty collection. */
    boolean hasNullContainer() {
        return hasNullContainer;
    }

    /** Returns the names of all fields, and once more with {@link #EMPTY_MARK} if one is empty. Requires a preceding {@link #hash}. */
    List<String> fieldNames() {
        Set<String> names = new TreeSet<>();
        for (Node node : composites) {
            for (Part part : node.parts) {
                if (part.field() != null) {
                    String name = name(node, part.field());
                    names.add(name);
                    if (part.node().description.equals(EMPTY)) {
                        names.add(name + EMPTY_MARK);
                    }
                }
            }
        }
        return List.copyOf(names);
    }

    private static String name(Node owner, Field field) {
        return Objects.requireNonNull(owner.composite).getClass().getSimpleName() + "." + field.getName();
    }

    /** Lets {@link #hash} also omit a field that has its initial value, unless it has one of these names. */
    ValueGraph withInitialValues(Set<String> except) {
        var unused = hash(field -> true);
        Map<String, String> descriptions = new HashMap<>();
        for (Node node : composites) {
            for (Part part : node.parts) {
                Field field = part.field();
                if (field != null && !except.contains(name(node, field))) {
                    String expected =
                            descriptions.computeIfAbsent(name(node, field), key -> describeInitial(node, field));
                    if (part.node().description.equals(expected)) {
                        initial.add(part);
                    }
                }
            }
        }
        return this;
    }

    private String describeInitial(Node owner, Field field) {
        Object value = InitialValues.of(Objects.requireNonNull(owner.composite), field);
        ValueGraph graph = new ValueGraph(Collections.singletonList(value), entities, firstFormat);
        var unused = graph.hash(each -> true);
        return graph.node(value).description;
    }

    private Node node(@Nullable Object value) {
        if (value == null) {
            return new Node(null, SimpleValues.ABSENT);
        }
        Node node = known.get(value);
        if (node == null) {
            node = newNode(value);
            known.put(value, node);
        }
        return node;
    }

    @SuppressWarnings("ReferenceEquality") // equals is the application's code.
    private Node newNode(Object value) {
        Object reference = entities.reference(value);
        if (reference != null && entities.isUnmanaged(value)) {
            uncompared.add(value.getClass());
        }
        hasNewEntity |= reference == null && entities.isEntity(value);
        hasReference |= reference != null;
        Object payload = reference == null ? Payloads.of(value, firstFormat, uncompared::add) : reference;
        if (payload != value) {
            hasNamelessCaller |= Payloads.isIdentity(value) && isBlank(payload);
            return node(payload);
        }
        // A callback may differ between attempts, while a lambda inside an argument is part of the request.
        if (value.getClass().isHidden() && (firstFormat || arguments.stream().anyMatch(each -> each == value))) {
            if (value.getClass().getDeclaredFields().length > 0) {
                uncompared.add(value.getClass());
            }
            return node(null);
        }
        // The state of a bean changes between attempts.
        String bean = firstFormat ? null : entities.beanName(value);
        String text = bean == null ? SimpleValues.describe(value, firstFormat, uncompared::add) : "@" + bean;
        if (text != null) {
            hasValue |= !isBlank(value);
            return new Node(null, text);
        }
        Node node = new Node(value, "");
        composites.add(node);
        return node;
    }

    private static boolean isBlank(@Nullable Object value) {
        return value == null || (value instanceof String text && text.isBlank());
    }

    private void add(Node node, @Nullable Field field, @Nullable Object value) {
        TooManyValuesException.check(++partCount);
        hasNullContainer |= value == null
                && field != null
                && (Collection.class.isAssignableFrom(field.getType()) || Map.class.isAssignableFrom(field.getType()));
        node.parts.add(new Part(field, node(value)));
    }

    private void sortPartsFirst() {
        for (Node node : composites) {
            for (Part part : node.parts) {
                if (part.node().composite != null) {
                    node.unsortedParts++;
                    part.node().parents.add(node);
                }
            }
            if (node.unsortedParts == 0) {
                acyclic.add(node);
            }
        }
        for (int i = 0; i < acyclic.size(); i++) {
            for (Node parent : acyclic.get(i).parents) {
                if (--parent.unsortedParts == 0) {
                    acyclic.add(parent);
                }
            }
        }
    }

    /** Returns the hash of all values. It omits null fields, and the chosen ones if they are zero, false or empty. */
    String hash(Predicate<Field> omitsDefault) {
        return hashWith(omitsDefault, Class::getSimpleName);
    }

    /** Returns a hash that makes no allowance for a deployment. */
    String exactHash() {
        return "="
                + hashWith(
                        field -> false,
                        type -> Objects.requireNonNullElse(type.getCanonicalName(), type.getSimpleName()));
    }

    private String hashWith(Predicate<Field> omitsDefault, Function<Class<?>, String> names) {
        acyclic.forEach(node -> node.description = describe(node, omitsDefault, names));
        List<Node> cyclic =
                composites.stream().filter(node -> node.unsortedParts > 0).toList();
        if (cyclic.isEmpty()) {
            return root.description;
        }
        // All nodes advance together, so that the result does not depend on where a cycle was entered.
        cyclic.forEach(node -> node.description = "^");
        for (int round = 0; round < CYCLE_ROUNDS; round++) {
            List<String> next = cyclic.stream()
                    .map(node -> describe(node, omitsDefault, names))
                    .toList();
            for (int i = 0; i < next.size(); i++) {
                cyclic.get(i).description = next.get(i);
            }
        }
        return Fingerprint.hash(Stream.concat(
                Stream.of(root.description),
                cyclic.stream().map(node -> node.description).distinct().sorted()));
    }

    private String describe(Node node, Predicate<Field> omitsDefault, Function<Class<?>, String> names) {
        List<String> elements = new ArrayList<>();
        List<String> fields = new ArrayList<>();
        for (Part part : node.parts) {
            Field field = part.field();
            String text = part.node().description;
            if (field == null) {
                elements.add(text);
            } else if (!text.equals(SimpleValues.ABSENT)
                    && !((isDefault(field, text) || initial.contains(part)) && omitsDefault.test(field))) {
                fields.add(field.getName() + ":" + text);
            }
        }
        Object value = node.composite;
        if (value != null && !ObjectState.isContainer(value)) {
            // The name of a lambda's class differs between processes.
            elements.add(value.getClass().isHidden() ? "" : names.apply(value.getClass()));
        } else if (isUnordered(value)) {
            elements.sort(null);
        }
        return Fingerprint.hash(Stream.concat(elements.stream(), fields.stream().sorted()));
    }

    private static boolean isDefault(Field field, String text) {
        return field.getType().isPrimitive() ? ZEROS.contains(text) : text.equals(EMPTY);
    }

    private boolean isUnordered(@Nullable Object value) {
        boolean bag = value instanceof PriorityQueue || value instanceof PriorityBlockingQueue;
        return value instanceof Map || value instanceof Set || (bag && !firstFormat);
    }
}
