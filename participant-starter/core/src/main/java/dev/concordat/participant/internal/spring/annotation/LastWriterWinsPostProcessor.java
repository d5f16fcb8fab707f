package dev.concordat.participant.internal.spring.annotation;

import dev.concordat.participant.LastWriterWins;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.Overwrites;
import org.aopalliance.intercept.MethodInterceptor;
import org.springframework.aop.framework.autoproxy.AbstractBeanFactoryAwareAdvisingPostProcessor;
import org.springframework.aop.support.ComposablePointcut;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.annotation.AnnotationMatchingPointcut;

/** Applies {@link LastWriterWins} to annotated beans, with advice that runs outside their local transactions. */
public final class LastWriterWinsPostProcessor extends AbstractBeanFactoryAwareAdvisingPostProcessor {

    private static final long serialVersionUID = 1L;

    /** Creates a post-processor that matches the annotation on methods and classes. */
    public LastWriterWinsPostProcessor() {
        setBeforeExistingAdvisors(true);
        setProxyTargetClass(true);
        // Before the post-processor of @Async, so that this advice is inside it and runs on the method's thread.
        setOrder(LOWEST_PRECEDENCE - 1);
        MethodInterceptor allowing = call -> {
            try (BranchScope.Binding permission = Overwrites.allow()) {
                return call.proceed();
            }
        };
        this.advisor = new DefaultPointcutAdvisor(
                new ComposablePointcut(new AnnotationMatchingPointcut(LastWriterWins.class, true))
                        .union(new AnnotationMatchingPointcut(null, LastWriterWins.class, true)),
                allowing);
    }
}
