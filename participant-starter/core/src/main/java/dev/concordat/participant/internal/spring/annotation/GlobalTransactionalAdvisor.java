package dev.concordat.participant.internal.spring.annotation;

import dev.concordat.participant.GlobalTransactionTemplate;
import dev.concordat.participant.internal.transaction.demarcation.ApplicationRules;
import java.lang.reflect.Method;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.aopalliance.aop.Advice;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.Pointcut;
import org.springframework.aop.support.AbstractPointcutAdvisor;
import org.springframework.aop.support.StaticMethodMatcherPointcut;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.BeanFactoryAware;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.core.Ordered;
import org.springframework.transaction.interceptor.TransactionAttributeSource;

/**
 * The advisor for {@code @GlobalTransactional}. It has the same order as that of {@code @Transactional}, so advice that
 * runs outside a local transaction (retry, async, cache, security) also runs outside a global one.
 */
public final class GlobalTransactionalAdvisor extends AbstractPointcutAdvisor implements BeanFactoryAware {

    private static final long serialVersionUID = 1L;

    private static final String TRANSACTION_ADVISOR_BEAN =
            "org.springframework.transaction.config.internalTransactionAdvisor";

    private final transient GlobalTransactionalSource source = new GlobalTransactionalSource(this::resolvePlaceholders);
    private final transient Pointcut pointcut = methodsWith(attributes -> true);
    private final transient Advice advice;
    private transient @Nullable BeanFactory beans;

    /** Takes a supplier, because advisors are created before most other beans. */
    public GlobalTransactionalAdvisor(Supplier<GlobalTransactionTemplate> template) {
        this.advice =
                new GlobalTransactionalInterceptor(source, template, new ApplicationRules(this::attributeSources));
    }

    private List<TransactionAttributeSource> attributeSources() {
        return beans == null
                ? List.of()
                : beans.getBeanProvider(TransactionAttributeSource.class).stream()
                        .toList();
    }

    private @Nullable String resolvePlaceholders(String text) {
        return beans instanceof ConfigurableBeanFactory configurable ? configurable.resolveEmbeddedValue(text) : text;
    }

    /** Matches the methods that resume a saga. */
    Pointcut resumeMethods() {
        return methodsWith(attributes -> attributes.resume() != null);
    }

    private Pointcut methodsWith(Predicate<GlobalTransactionalSource.Attributes> condition) {
        return new StaticMethodMatcherPointcut() {
            @Override
            public boolean matches(Method method, Class<?> type) {
                return source.attributes(method, type).filter(condition).isPresent();
            }
        };
    }

    /** Whether a method that has been advised so far has an idempotency key. */
    public boolean hasIdempotencyKeys() {
        return source.hasIdempotencyKeys();
    }

    @Override
    public void setBeanFactory(BeanFactory beanFactory) {
        this.beans = beanFactory;
    }

    /**
     * Returns the order of Spring's transaction advisor, which {@code @EnableTransactionManagement(order = …)} sets.
     */
    @Override
    public int getOrder() {
        return beans != null
                        && beans.containsBean(TRANSACTION_ADVISOR_BEAN)
                        && beans.getBean(TRANSACTION_ADVISOR_BEAN) instanceof Ordered ordered
                ? ordered.getOrder()
                : Ordered.LOWEST_PRECEDENCE;
    }

    @Override
    public Pointcut getPointcut() {
        return pointcut;
    }

    @Override
    public Advice getAdvice() {
        return advice;
    }
}
