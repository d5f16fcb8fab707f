package dev.concordat.participant.internal.adapter.contextpropagation;

import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.RegisteredThreadLocals;
import io.micrometer.context.ContextRegistry;
import io.micrometer.context.ThreadLocalAccessor;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.util.function.SingletonSupplier;

/** The thread locals whose accessors are beans or in the global registry. Loaded only with Micrometer's library. */
final class AccessorThreadLocals implements RegisteredThreadLocals {

    private final Supplier<List<ThreadLocalAccessor<?>>> declared;

    AccessorThreadLocals(BeanFactory beans) {
        this.declared = SingletonSupplier.of(() -> {
            List<ThreadLocalAccessor<?>> found = new ArrayList<>();
            beans.getBeanProvider(ThreadLocalAccessor.class).forEach(found::add);
            return found;
        })::obtain;
    }

    @Override
    public Snapshot capture() {
        List<Value<?>> values = Stream.concat(
                        ContextRegistry.getInstance().getThreadLocalAccessors().stream(), declared.get().stream())
                .distinct()
                .filter(accessor -> !isOwn(accessor.key()))
                .<Value<?>>map(Value::of)
                .toList();
        return work -> run(values, work);
    }

    private static boolean isOwn(Object key) {
        return key instanceof String name && (name.equals(BranchScope.CONTEXT_KEY) || name.startsWith("concordat."));
    }

    private static void run(List<Value<?>> values, Runnable work) {
        Deque<Runnable> resets = new ArrayDeque<>();
        try {
            values.forEach(value -> resets.push(value.set()));
            work.run();
        } finally {
            resets.forEach(Runnable::run);
        }
    }

    private record Value<V>(
            ThreadLocalAccessor<V> accessor, @Nullable V value) {

        static <V> Value<V> of(ThreadLocalAccessor<V> accessor) {
            return new Value<>(accessor, accessor.getValue());
        }

        /** Returns the action that restores the previous value. */
        Runnable set() {
            V previous = accessor.getValue();
            if (value == null) {
                accessor.setValue();
            } else {
                accessor.setValue(value);
            }
            return previous == null ? accessor::restore : () -> accessor.restore(previous);
        }
    }
}
