package dev.concordat.participant.internal.jdbc.lostupdate;

import dev.concordat.participant.internal.jdbc.lostupdate.sql.Fragment;
import dev.concordat.participant.internal.jdbc.lostupdate.sql.Operand;
import java.io.InputStream;
import java.io.Reader;
import java.lang.reflect.Method;
import java.sql.Blob;
import java.sql.Clob;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.SQLXML;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The parameters of a prepared statement, as the application has set them. */
final class Parameters {

    private static final int MAX_KEY_BYTES = 256;

    private final Map<Integer, Binding> bindings;

    /** The arguments begin with the index and the value. */
    private record Binding(Method setter, List<@Nullable Object> arguments) {

        @Nullable
        Object value() {
            return setter.getName().equals("setNull") ? null : arguments.get(1);
        }
    }

    Parameters() {
        this(new HashMap<>());
    }

    private Parameters(Map<Integer, Binding> bindings) {
        this.bindings = bindings;
    }

    void set(int index, Method setter, @Nullable Object[] arguments) {
        bindings.put(index, new Binding(setter, Arrays.asList(arguments)));
    }

    void clear() {
        bindings.clear();
    }

    /** Returns the parameters of a batch's entry. The application may reuse a mutable value for the next one. */
    @SuppressWarnings("JavaUtilDate") // JDBC's own dates extend it.
    Parameters copy() {
        Map<Integer, Binding> copy = new HashMap<>(bindings);
        copy.replaceAll((index, binding) -> switch (binding.value()) {
            case byte[] bytes when bytes.length <= MAX_KEY_BYTES -> with(binding, bytes.clone());
            case java.util.Date date -> with(binding, date.clone());
            case null, default -> binding;
        });
        return new Parameters(copy);
    }

    private static Binding with(Binding binding, Object value) {
        List<@Nullable Object> arguments = new ArrayList<>(binding.arguments());
        arguments.set(1, value);
        return new Binding(binding.setter(), arguments);
    }

    @Nullable
    Object valueOf(Operand operand) {
        if (operand.literal() != null) {
            return operand.literal();
        }
        Binding binding = bindings.get(operand.fragment().parameters().getFirst());
        return binding == null ? null : binding.value();
    }

    /** Whether all its parameters are set, and can be sent without consuming them. */
    boolean canRepeat(Fragment fragment) {
        return fragment.parameters().stream()
                .map(bindings::get)
                .allMatch(binding -> binding != null && !isStream(binding.value()));
    }

    private static boolean isStream(@Nullable Object value) {
        return value instanceof InputStream
                || value instanceof Reader
                || value instanceof Blob
                || value instanceof Clob
                || value instanceof SQLXML;
    }

    /** Sets one of these parameters at another position of another statement. */
    void bind(int index, PreparedStatement statement, int position) throws SQLException {
        Binding binding = Objects.requireNonNull(bindings.get(index));
        @Nullable Object[] arguments = binding.arguments().toArray();
        arguments[0] = position;
        try {
            binding.setter().invoke(statement, arguments);
        } catch (ReflectiveOperationException e) {
            throw e.getCause() instanceof SQLException failure ? failure : new SQLException(e);
        }
    }

    long fingerprint() {
        return bindings.values().stream()
                .mapToLong(binding -> Values.of(binding.value()))
                .reduce(Values.NONE, Values::combine);
    }
}
