package dev.concordat.participant.internal.support;

import java.lang.reflect.AccessibleObject;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;
import org.springframework.util.ConcurrentReferenceHashMap;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.function.SingletonSupplier;

/** Finds one {@link LibraryMember}. Thread-safe. */
public final class MemberLookup {

    private final String name;
    private final List<String> owners;
    private final SingletonSupplier<List<Class<?>>> presentOwners = SingletonSupplier.of(this::loadOwners);
    private final Map<Class<?>, Optional<AccessibleObject>> found = new ConcurrentReferenceHashMap<>(1, 1);

    /** {@code name} is a field's names in different versions, as {@code old|new}, or a method with its number of parameters, as {@code get/0}. */
    public MemberLookup(String name, List<String> owners) {
        this.name = name;
        this.owners = owners;
    }

    private List<Class<?>> loadOwners() {
        ClassLoader loader = MemberLookup.class.getClassLoader();
        return owners.stream()
                .filter(owner -> ClassUtils.isPresent(owner, loader))
                .<Class<?>>map(owner -> ClassUtils.resolveClassName(owner, loader))
                .toList();
    }

    boolean resolve() {
        presentOwners.obtain().forEach(this::require);
        return presentOwners.obtain().size() == owners.size();
    }

    List<String> problems() {
        return presentOwners.obtain().stream()
                .filter(this::lacksMember)
                .map(this::describeMissing)
                .toList();
    }

    /** Reflection fails on a class whose own optional dependency is absent, and no application can use such a class. */
    private boolean lacksMember(Class<?> owner) {
        try {
            return find(owner).isEmpty();
        } catch (IllegalStateException | LinkageError unusable) {
            return false;
        }
    }

    boolean isOwner(@Nullable Object target) {
        return presentOwners.obtain().stream().anyMatch(owner -> owner.isInstance(target));
    }

    /** If an owner is missing, the target's class may be that owner under a new name. */
    boolean isForeign(Object target) {
        return find(target.getClass()).isEmpty() && !isOwner(target) && resolve();
    }

    AccessibleObject require(Class<?> type) {
        return find(type).orElseThrow(() -> new IllegalStateException(describeMissing(type)));
    }

    private String describeMissing(Class<?> type) {
        return "Concordat does not support this version of " + type.getName() + ", which has no accessible member '"
                + name + "'. Use the version that Spring Boot manages, or upgrade Concordat";
    }

    private Optional<AccessibleObject> find(Class<?> type) {
        return Objects.requireNonNull(found.computeIfAbsent(
                type,
                key -> candidates(key)
                        .filter(AccessibleObject::trySetAccessible)
                        .findFirst()));
    }

    private Stream<AccessibleObject> candidates(Class<?> type) {
        if (!name.contains("/")) {
            return Stream.of(name.split("\\|"))
                    .flatMap(field -> Stream.ofNullable(ReflectionUtils.findField(type, field)));
        }
        // The methods of a generated proxy are accessible only through its interface.
        return Stream.concat(
                        presentOwners.obtain().stream().filter(owner -> owner.isAssignableFrom(type)), Stream.of(type))
                .flatMap(each -> Stream.of(ReflectionUtils.getAllDeclaredMethods(each)))
                .filter(method -> name.equals(method.getName() + "/" + method.getParameterCount()))
                .map(AccessibleObject.class::cast);
    }
}
