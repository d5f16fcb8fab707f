package dev.concordat.coordinator.log;

import java.io.ObjectInputFilter;
import java.io.ObjectInputFilter.Config;
import java.io.ObjectInputFilter.FilterInfo;
import java.io.ObjectInputFilter.Status;
import org.jspecify.annotations.Nullable;

/**
 * Limits Java deserialization in this process to exceptions and plain values. Ratis 3.3.1 deserializes the exceptions of
 * other nodes without a filter, and only a filter for the whole process applies to its streams.
 *
 * <p>An operator's {@code jdk.serialFilter} decides first, and this filter decides what that one leaves undecided. A
 * stream that sets a filter of its own uses only that, as usual.
 */
public final class SerialFilter {

    private static final ObjectInputFilter VALUES = Config.createFilter(String.join(
            ";",
            "maxdepth=100",
            "maxarray=1000000",
            "java.lang.*",
            "java.math.*",
            "java.util.*",
            // The fields of Ratis's exceptions.
            "org.apache.ratis.proto.*",
            "org.apache.ratis.thirdparty.com.google.protobuf.*",
            // The arguments of JMX calls. A remote stub is not among them, and would connect to any host that it names.
            "!javax.management.remote.**",
            "javax.management.**",
            "javax.security.auth.Subject",
            "java.rmi.MarshalledObject",
            "!*"));

    private static final boolean INSTALLED = setFilter();

    private SerialFilter() {}

    /**
     * Installs the filter, once per process. Call it before anything is deserialized.
     *
     * @return false if an operator's filter applies alone, because Java's filter factory was already set or in use
     */
    public static boolean install() {
        return INSTALLED;
    }

    private static boolean setFilter() {
        @Nullable ObjectInputFilter operators = Config.getSerialFilter();
        if (operators == null) {
            Config.setSerialFilter(SerialFilter::check);
            return true;
        }
        ObjectInputFilter combined = info -> {
            Status status = operators.checkInput(info);
            return status == Status.UNDECIDED ? check(info) : status;
        };
        try {
            // A new stream has no filter yet.
            Config.setSerialFilterFactory((current, requested) -> current == null ? combined : requested);
            return true;
        } catch (IllegalStateException factoryIsFixed) {
            return false;
        }
    }

    private static Status check(FilterInfo info) {
        @Nullable Class<?> type = info.serialClass();
        // The fields of an exception are checked in turn.
        return type != null && (Throwable.class.isAssignableFrom(type) || type.isEnum())
                ? Status.ALLOWED
                : VALUES.checkInput(info);
    }
}
