package dev.concordat.coordinator;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import javax.management.JMException;
import javax.management.JMRuntimeException;
import javax.management.ObjectName;

/**
 * Keeps the C2 JIT compiler from optimizing code that is hot only at startup: class loading, class file parsing and
 * bean wiring. That would take a fifth of the CPU time of a start. C1 still compiles this code.
 *
 * <p>An exclusion lasts as long as the process, so the list must not include code that commits depend on. A jar cannot
 * set {@code -XX:CompilerDirectivesFile}, so this uses the diagnostic command {@code Compiler.directives_add}.
 */
final class CompilerDirectives {

    private static final List<String> STARTUP_METHODS = List.of(
            "dev/concordat/protocol/internal/settings/*.*",
            "java/lang/Class.descriptorString",
            "java/lang/Class.getMethodsRecursive",
            "java/lang/Class.privateGet*",
            "java/lang/ClassLoader.*",
            "java/lang/PublicMethods*.*",
            "java/lang/classfile/*.*",
            "java/lang/constant/*.*",
            "java/lang/invoke/DirectMethodHandle.preparedLambdaForm",
            "java/lang/invoke/InnerClassLambdaMetafactory*.*",
            "java/lang/invoke/InvokerBytecodeGenerator*.*",
            "java/lang/invoke/LambdaForm$Name.*",
            "java/lang/invoke/LambdaFormEditor*.*",
            "java/lang/invoke/MemberName$Factory.*",
            "java/lang/invoke/MethodHandles$Lookup.*",
            "java/lang/invoke/MethodType.makeImpl",
            "java/lang/invoke/MethodType.methodType",
            "java/lang/reflect/Method.getDefaultValue",
            "java/lang/reflect/ProxyGenerator*.*",
            "java/net/URL.*",
            "java/net/URLClassLoader*.*",
            "java/net/URLStreamHandler.*",
            "java/security/SecureClassLoader*.*",
            "java/util/Properties$LineReader.*",
            "java/util/Properties.load*",
            "java/util/jar/*.*",
            "java/util/zip/Inflater*.*",
            "jdk/internal/classfile/*.*",
            "jdk/internal/constant/*.*",
            "jdk/internal/jimage/*.*",
            "jdk/internal/loader/*.*",
            "jdk/internal/module/*.*",
            "jdk/internal/util/xml/*.*",
            "org/springframework/asm/*.*",
            "org/springframework/beans/factory/*.*",
            "org/springframework/boot/autoconfigure/*.*",
            "org/springframework/boot/context/*.*",
            "org/springframework/context/annotation/*.*",
            "org/springframework/core/ResolvableType.forType",
            "org/springframework/core/annotation/*.*",
            "org/springframework/core/io/*.*",
            "org/springframework/core/type/*.*",
            "org/springframework/util/ReflectionUtils.*",
            "org/springframework/util/StringUtils.cleanPath",
            "sun/invoke/util/VerifyAccess.*",
            "sun/net/util/URLUtil.*",
            "sun/reflect/annotation/*.*",
            "sun/reflect/generics/*.*",
            "sun/util/locale/BaseLocale.getInstance");

    /** The second directive keeps C2 from compiling the same code as part of a caller, such as a stream. */
    private static final String DIRECTIVES = """
            [{match: [%s], c2: {Exclude: true}},
             {match: "*.*", c2: {inline: [%s]}}]
            """.formatted(patterns(""), patterns("-"));

    private CompilerDirectives() {}

    private static String patterns(String prefix) {
        return STARTUP_METHODS.stream()
                .map(method -> '"' + prefix + method + '"')
                .collect(Collectors.joining(","));
    }

    /** Installs the directives, if the JVM supports them and the temporary directory is writable. */
    static void install() {
        try {
            Path file = Files.createTempFile("concordat-compiler-", ".json");
            try {
                Files.writeString(file, DIRECTIVES);
                ManagementFactory.getPlatformMBeanServer()
                        .invoke(
                                new ObjectName("com.sun.management:type=DiagnosticCommand"),
                                "compilerDirectivesAdd",
                                new Object[] {new String[] {"\"" + file + "\""}},
                                new String[] {String[].class.getName()});
            } finally {
                Files.delete(file);
            }
        } catch (IOException | JMException | JMRuntimeException ignored) {
            // Harmless: the start takes more CPU time. Logging is not configured yet.
        }
    }
}
