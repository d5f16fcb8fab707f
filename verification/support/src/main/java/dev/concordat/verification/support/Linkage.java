package dev.concordat.verification.support;

import java.io.IOException;
import java.lang.reflect.Executable;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.asm.ClassReader;
import org.springframework.asm.Type;
import org.springframework.core.io.Resource;
import org.springframework.core.io.support.PathMatchingResourcePatternResolver;

/**
 * Finds the linkage errors that Concordat's classes could cause on the current class path: missing types, missing
 * members, and abstract methods without an implementation. Unlike compiling again, this also detects a method that
 * differs only in its descriptor.
 */
public final class Linkage {

    private static final Pattern DESCRIPTOR = Pattern.compile("L(\\w+(?:/[\\w$]+)+)[;<]");

    /**
     * The classes for libraries that no module in {@code boot} has. Spring Cloud Stream would configure itself in every test, and
     * the application chooses the versions of the pools other than HikariCP.
     */
    private static final List<String> ALWAYS_UNUSED = List.of(
            "AgroalPool",
            "C3p0Pool",
            "DbcpPool",
            "DruidPool",
            "TomcatPool",
            "FilterBypass$Druid",
            "CheckedCompletion",
            "DsTx*",
            "DynamicDataSourcePostProcessor",
            "InitScriptInterceptor",
            "RouterInterceptor",
            "RouterSources",
            "RouterSources$Slot",
            "MyBatisCacheBypass",
            "MyBatisCacheBypass$Installer",
            "MyBatisCacheBypass$SessionCache",
            "MyBatisCacheBypass$SharedCaches",
            "RocketMq*",
            "ReactiveOutputs",
            "StreamCapture",
            "StreamBinder",
            "StreamBindings",
            "OutboxAutoConfiguration$StreamConfiguration");

    // Tags of the constant pool (JVM specification, section 4.4).
    private static final int UTF8 = 1;
    private static final int CLASS = 7;
    private static final int FIELD = 9;
    private static final int METHOD = 10;
    private static final int INTERFACE_METHOD = 11;

    private final Map<Class<?>, Set<String>> members = new HashMap<>();
    private final Set<String> problems = new TreeSet<>();

    private final List<String> unused;

    private Linkage(List<String> unused) {
        this.unused = unused;
    }

    /**
     * Returns one line per problem, which starts with the name of the class that has it.
     *
     * @param unused the names, without package, of further classes that are never loaded with these libraries; a final
     *     {@code *} matches any ending
     */
    public static List<String> problems(String... unused) throws IOException {
        Linkage linkage = new Linkage(
                Stream.concat(ALWAYS_UNUSED.stream(), Stream.of(unused)).toList());
        for (Resource file :
                new PathMatchingResourcePatternResolver().getResources("classpath*:dev/concordat/**/*.class")) {
            byte[] bytes = file.getContentAsByteArray();
            ClassReader reader = new ClassReader(bytes);
            if (!reader.getClassName().startsWith("dev/concordat/verification/")
                    && !linkage.isUnused(reader.getClassName())) {
                linkage.check(reader, bytes);
            }
        }
        return List.copyOf(linkage.problems);
    }

    private void check(ClassReader reader, byte[] bytes) {
        String name = reader.getClassName();
        char[] buffer = new char[reader.getMaxStringLength()];
        attempt(name, () -> checkImplemented(load(name)));
        for (int i = 1; i < reader.getItemCount(); i++) {
            int at = reader.getItem(i);
            int tag = at == 0 ? 0 : reader.readByte(at - 1);
            switch (tag) {
                case UTF8 -> {
                    Matcher type = DESCRIPTOR.matcher(
                            new String(bytes, at + 2, reader.readUnsignedShort(at), StandardCharsets.UTF_8));
                    while (type.find()) {
                        attempt(name, () -> load(type.group(1)));
                    }
                }
                case CLASS -> attempt(name, () -> load(reader.readUTF8(at, buffer)));
                case FIELD, METHOD, INTERFACE_METHOD -> {
                    int signature = reader.getItem(reader.readUnsignedShort(at + 2));
                    String member = reader.readUTF8(signature, buffer) + reader.readUTF8(signature + 2, buffer);
                    attempt(name, () -> checkMember(reader.readClass(at, buffer), member, tag));
                }
                default -> {}
            }
        }
    }

    private void checkMember(String ownerName, String member, int tag) throws ClassNotFoundException {
        if (ownerName.startsWith("java/") || ownerName.startsWith("[") || isUnused(ownerName)) {
            return;
        }
        Class<?> owner = load(ownerName);
        if (tag != FIELD && owner.isInterface() != (tag == INTERFACE_METHOD)) {
            throw new LinkageError(ownerName + (tag == METHOD ? " as a class" : " as an interface"));
        }
        if (!membersOf(owner).contains(member)) {
            throw new LinkageError(owner.getSimpleName() + "." + member);
        }
    }

    private Set<String> membersOf(Class<?> type) {
        Set<String> found = members.get(type);
        if (found == null) {
            found = new HashSet<>();
            for (Class<?> each : hierarchy(type)) {
                Stream.of(each.getDeclaredMethods()).map(Linkage::signature).forEach(found::add);
                Stream.of(each.getDeclaredFields())
                        .map(field -> field.getName() + Type.getDescriptor(field.getType()))
                        .forEach(found::add);
            }
            Stream.of(type.getDeclaredConstructors())
                    .map(constructor -> "<init>" + Type.getConstructorDescriptor(constructor))
                    .forEach(found::add);
            members.put(type, found);
        }
        return found;
    }

    private static void checkImplemented(Class<?> type) {
        List<Method> methods = hierarchy(type).stream()
                .flatMap(each -> Stream.of(each.getDeclaredMethods()))
                .toList();
        if (Modifier.isAbstract(type.getModifiers())) {
            return;
        }
        Set<String> missing = new TreeSet<>();
        methods.stream().filter(Linkage::isAbstract).map(Linkage::signature).forEach(missing::add);
        methods.stream()
                .filter(each -> !isAbstract(each))
                .map(Linkage::signature)
                .forEach(missing::remove);
        if (!missing.isEmpty()) {
            throw new LinkageError("an implementation of " + missing);
        }
    }

    private static List<Class<?>> hierarchy(Class<?> type) {
        List<Class<?>> all = new ArrayList<>(List.of(Object.class));
        for (Class<?> each = type; each != null; each = each.getSuperclass()) {
            all.add(each);
            Arrays.stream(each.getInterfaces()).map(Linkage::hierarchy).forEach(all::addAll);
        }
        return all.stream().distinct().toList();
    }

    private static boolean isAbstract(Executable method) {
        return Modifier.isAbstract(method.getModifiers());
    }

    private static String signature(Method method) {
        return method.getName() + Type.getMethodDescriptor(method);
    }

    private static Class<?> load(String name) throws ClassNotFoundException {
        return Class.forName(name.replace('/', '.'), false, Linkage.class.getClassLoader());
    }

    private void attempt(String type, Check check) {
        try {
            check.run();
        } catch (ClassNotFoundException | LinkageError e) {
            problems.add(withoutPackage(type) + " lacks " + e.getMessage());
        }
    }

    private boolean isUnused(String type) {
        String name = withoutPackage(type);
        return unused.stream()
                .anyMatch(each -> each.endsWith("*") ? name.startsWith(each.replace("*", "")) : name.equals(each));
    }

    private static String withoutPackage(String type) {
        return type.substring(type.lastIndexOf('/') + 1);
    }

    private interface Check {
        void run() throws ClassNotFoundException;
    }
}
