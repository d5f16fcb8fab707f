package dev.concordat.participant.internal.jdbc.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that every call on a connection reaches the delegate and returns its result. */
class DelegatingConnectionTest {

    private final List<String> calls = new ArrayList<>();

    private static @Nullable Object sampleValue(Class<?> type, boolean yes) {
        if (type == boolean.class) {
            return yes;
        }
        if (type == int.class) {
            return 7;
        }
        if (type == String.class) {
            return "answer";
        }
        return type == void.class || type.isArray() || Modifier.isFinal(type.getModifiers()) ? null : mock(type);
    }

    /** Returns the methods in the same order in every JVM, so that a single case can be run alone. */
    static Stream<Arguments> methods() {
        return Arrays.stream(DelegatingConnection.class.getDeclaredMethods())
                .filter(method -> Modifier.isPublic(method.getModifiers()))
                .filter(method -> !List.of("unwrap", "isWrapperFor").contains(method.getName()))
                .sorted(Comparator.comparing(Method::toString))
                .flatMap(method -> Stream.of(true, false).map(yes -> Arguments.of(method, yes)));
    }

    @ParameterizedTest
    @MethodSource("methods")
    void delegatesTheMethod(Method method, boolean yes) throws Exception {
        Object response = sampleValue(method.getReturnType(), yes);
        Connection delegate = mock(Connection.class, call -> {
            calls.add(call.getMethod().getName());
            return response;
        });
        Object[] arguments = Arrays.stream(method.getParameterTypes())
                .map(type -> sampleValue(type, yes))
                .toArray();

        assertThat(method.invoke(new NonClosingConnection(delegate), arguments)).isEqualTo(response);

        assertThat(calls).containsExactly(method.getName());
    }

    @Test
    void unwrapsToItselfBeforeTheDelegate() throws SQLException {
        Connection delegate = mock();
        when(delegate.isWrapperFor(String.class)).thenReturn(true);
        when(delegate.unwrap(String.class)).thenReturn("behind");
        Connection connection = new NonClosingConnection(delegate);

        assertThat(connection.isWrapperFor(NonClosingConnection.class)).isTrue();
        assertThat(connection.unwrap(NonClosingConnection.class)).isSameAs(connection);
        assertThat(connection.isWrapperFor(String.class)).isTrue();
        assertThat(connection.unwrap(String.class)).isEqualTo("behind");
        assertThat(connection.isWrapperFor(Integer.class)).isFalse();
    }
}
