package dev.concordat.participant.internal.jdbc.connection;

import java.io.InputStream;
import java.io.Reader;
import java.lang.reflect.Method;
import java.sql.Statement;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Records how a statement was created and configured, so that it can be repeated on another connection. Whether a
 * statement joins a held transaction is known only when it is executed.
 */
final class StatementRecipe {

    private final InterceptingConnection.StatementFactory<?> factory;
    private final Map<List<Object>, Setting> settings = new LinkedHashMap<>();
    private boolean hasBatch;
    private boolean hasStream;

    private record Setting(Method method, List<@Nullable Object> arguments) {}

    StatementRecipe(InterceptingConnection.StatementFactory<?> factory) {
        this.factory = factory;
    }

    InterceptingConnection.StatementFactory<?> factory() {
        return factory;
    }

    /** Whether {@link #applyTo} restores everything. A batch is not recorded, and a stream can be read only once. */
    boolean isComplete() {
        return !hasBatch && !hasStream;
    }

    /** Records a successful call of the statement. A later value of a parameter or option replaces the earlier one. */
    void record(Method method, @Nullable Object @Nullable [] arguments) {
        String name = method.getName();
        switch (name) {
            case "addBatch" -> hasBatch = true;
            case "clearBatch", "executeBatch", "executeLargeBatch" -> hasBatch = false;
            case "clearParameters" -> {
                settings.keySet().removeIf(key -> key.get(0).equals("set"));
                hasStream = false;
            }
            case "closeOnCompletion" -> settings.put(List.of(name), new Setting(method, List.of()));
            default -> {
                if (arguments != null && (name.startsWith("set") || name.equals("registerOutParameter"))) {
                    hasStream |= Arrays.stream(arguments).anyMatch(StatementRecipe::isStream);
                    settings.put(key(name, arguments), new Setting(method, Arrays.asList(arguments)));
                }
            }
        }
    }

    private static boolean isStream(@Nullable Object argument) {
        return argument instanceof InputStream || argument instanceof Reader;
    }

    /** An option has one argument. The first of several arguments names a parameter. */
    private static List<Object> key(String method, @Nullable Object[] arguments) {
        return arguments.length == 1
                ? List.of(method)
                : List.of(method.startsWith("set") ? "set" : method, String.valueOf(arguments[0]));
    }

    void applyTo(Statement statement) throws Throwable {
        for (Setting setting : settings.values()) {
            JdbcCalls.call(statement, setting.method(), setting.arguments().toArray());
        }
    }
}
