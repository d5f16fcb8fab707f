package dev.concordat.participant.internal.adapter.contextpropagation;

import dev.concordat.participant.internal.feature.tcc.ContextSource;
import dev.concordat.participant.internal.transaction.context.RegisteredThreadLocals;
import io.micrometer.context.ContextRegistry;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.util.ClassUtils;

/** The entry to Micrometer's registry of thread locals. It loads without that library, and then finds none. */
public final class ContextPropagation {

    private static final boolean PRESENT =
            ClassUtils.isPresent("io.micrometer.context.ContextRegistry", ContextPropagation.class.getClassLoader());

    private ContextPropagation() {}

    /** Adds a thread local to the global registry. The library must be present. */
    public static void register(String key, ThreadLocal<?> local) {
        ContextRegistry.getInstance().registerThreadLocalAccessor(key, local);
    }

    /** Returns the application's thread locals for work that runs after the outcome. Creates no bean yet. */
    public static RegisteredThreadLocals threadLocals(BeanFactory beans) {
        return PRESENT ? new AccessorThreadLocals(beans) : RegisteredThreadLocals.NONE;
    }

    /** Returns the application's thread locals that a TCC try stores for its handlers. */
    public static Supplier<Stream<ContextSource>> tccSources(ListableBeanFactory beans) {
        return PRESENT ? MicrometerContext.sources(beans) : Stream::empty;
    }
}
