package dev.concordat.participant;

import java.lang.reflect.Executable;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.util.ClassUtils;

/** Describes a type as one line for each fact on which a compiled application can depend. */
final class ApiSignatures {

    /** Marks a method that an application has to implement, or an annotation element that it has to set. */
    static final String REQUIRES = " requires ";

    private static final Set<String> OF_OBJECT = Set.of("equals", "hashCode", "toString");

    private ApiSignatures() {}

    /** Returns the lines of a type and its public nested types. Each starts with the binary name of its type. */
    static Stream<String> of(Class<?> type) {
        return Stream.concat(
                Stream.concat(declaration(type), members(type)).map(fact -> type.getName() + " " + fact),
                Stream.of(type.getDeclaredClasses())
                        .filter(nested -> isVisible(nested.getModifiers()))
                        .flatMap(ApiSignatures::of));
    }

    private static Stream<String> declaration(Class<?> type) {
        List<String> facts = new ArrayList<>();
        String kind = type.isAnnotation() ? "annotation" : type.isInterface() ? "interface" : "class";
        facts.add("is " + Modifier.toString(type.getModifiers() & (Modifier.PUBLIC | Modifier.PROTECTED)) + " " + kind);
        if (isExtensible(type) && !type.isAnnotation()) {
            facts.add("is extensible");
        }
        for (Class<?> parent = type.getSuperclass(); parent != null; parent = parent.getSuperclass()) {
            facts.add("extends " + parent.getName());
        }
        Stream.of(type.getInterfaces())
                .flatMap(direct -> ClassUtils.getAllInterfacesForClassAsSet(direct).stream())
                .forEach(parent -> facts.add("implements " + parent.getName()));
        facts.remove("extends java.lang.Object");
        return facts.stream();
    }

    private static Stream<String> members(Class<?> type) {
        List<String> facts = new ArrayList<>();
        visible(type.getDeclaredFields())
                .forEach(field -> facts.add(describe(field, field.getGenericType()) + field.getName()));
        visible(type.getDeclaredConstructors()).forEach(constructor -> facts.add("has new" + parameters(constructor)));
        // Includes inherited methods, so that a method may move to a supertype.
        visible(Stream.concat(Stream.of(type.getMethods()), Stream.of(type.getDeclaredMethods()))
                        .toArray(Method[]::new))
                .filter(method -> method.getDeclaringClass().getName().startsWith("dev.concordat."))
                .filter(method -> !OF_OBJECT.contains(method.getName()))
                .forEach(method -> {
                    String signature = method.getName() + parameters(method);
                    facts.add(describe(method, method.getGenericReturnType()) + signature);
                    if (isExtensible(type)
                            && Modifier.isAbstract(method.getModifiers())
                            && method.getDefaultValue() == null) {
                        facts.add(REQUIRES.stripLeading() + signature);
                    }
                });
        return facts.stream();
    }

    private static String describe(Member member, Type result) {
        return "has " + (Modifier.isStatic(member.getModifiers()) ? "static " : "") + result.getTypeName() + " ";
    }

    private static String parameters(Executable executable) {
        String thrown = names(executable.getGenericExceptionTypes());
        return "(" + names(executable.getGenericParameterTypes()) + ")" + (thrown.isEmpty() ? "" : " throws " + thrown);
    }

    private static String names(Type[] types) {
        return Stream.of(types).map(Type::getTypeName).collect(Collectors.joining(", "));
    }

    private static <T extends Member> Stream<T> visible(T[] members) {
        return Stream.of(members).filter(member -> isVisible(member.getModifiers()) && !member.isSynthetic());
    }

    private static boolean isVisible(int modifiers) {
        return Modifier.isPublic(modifiers) || Modifier.isProtected(modifiers);
    }

    private static boolean isExtensible(Class<?> type) {
        return !Modifier.isFinal(type.getModifiers()) && !type.isSealed() && !type.isEnum();
    }
}
