package dev.concordat.participant.internal.transaction.demarcation;

import java.lang.reflect.Method;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.interceptor.TransactionAttribute;
import org.springframework.transaction.interceptor.TransactionAttributeSource;
import org.springframework.util.ClassUtils;
import org.springframework.util.function.SingletonSupplier;

/** Finds the rollback rules of the application's local transactions. Thread-safe. */
public final class ApplicationRules {

    public static final ApplicationRules NONE = new ApplicationRules(List::of);

    private static final Method PLAIN_METHOD = ClassUtils.getMethod(Plain.class, "run");

    private final SingletonSupplier<List<TransactionAttributeSource>> sources;

    /** A source reveals its default rules only in the attributes that it returns, so it is asked about this class. */
    private static final class Plain {

        @Transactional
        @SuppressWarnings({"UnusedMethod", "EffectivelyPrivate"}) // A source may ignore methods that are not public.
        public void run() {}
    }

    /** Takes a supplier, because the sources may be created after the beans that need the rules. */
    public ApplicationRules(Supplier<List<TransactionAttributeSource>> sources) {
        this.sources = SingletonSupplier.of(sources);
    }

    /** Returns the attributes of a {@code @Transactional} that has no rules of its own. */
    public List<TransactionAttribute> defaults() {
        return find(PLAIN_METHOD, Plain.class);
    }

    /** Returns the attributes of the method's own local transaction, which include the defaults, or else the defaults. */
    public List<TransactionAttribute> forMethod(Method method, Class<?> type) {
        List<TransactionAttribute> own = find(method, type);
        return own.isEmpty() ? defaults() : own;
    }

    /** Returns the attributes of the method's own local transaction; empty if it has none. */
    public List<TransactionAttribute> find(Method method, Class<?> type) {
        return sources.obtain().stream()
                .map(source -> source.getTransactionAttribute(method, type))
                .filter(Objects::nonNull)
                .toList();
    }
}
