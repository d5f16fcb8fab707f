package dev.concordat.participant.internal.jdbc.lostupdate;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.ResultSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A result set that reports its cursor's moves, and the values that the application fetches.
 *
 * @param visitsAllRows whether the cursor passes each row of the query once before its end
 */
record ObservedResult(ResultSet rows, RowRecorder recorder, boolean visitsAllRows) implements InvocationHandler {

    private static final Set<String> MOVES = Set.of("next", "previous", "first", "last", "absolute", "relative");

    static ResultSet wrap(ResultSet rows, RowRecorder recorder, boolean visitsAllRows) {
        return (ResultSet) Proxy.newProxyInstance(
                ObservedResult.class.getClassLoader(),
                new Class<?>[] {ResultSet.class},
                new ObservedResult(rows, recorder, visitsAllRows));
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // equals on the proxy would recurse.
    public @Nullable Object invoke(Object proxy, Method method, @Nullable Object @Nullable [] arguments)
            throws Throwable {
        String name = method.getName();
        if (arguments != null && name.equals("equals")) {
            return proxy == arguments[0];
        }
        Object result;
        try {
            result = method.invoke(rows, arguments);
        } catch (InvocationTargetException e) {
            throw e.getTargetException();
        }
        if (arguments != null && name.startsWith("get")) {
            recorder.onValue(
                    arguments[0] instanceof Integer position ? position : rows.findColumn((String) arguments[0]));
        } else if (result instanceof Boolean onRow && onRow && MOVES.contains(name)) {
            recorder.onRow(rows);
        } else if (visitsAllRows && name.equals("next")) {
            recorder.onEnd();
        }
        return result;
    }
}
