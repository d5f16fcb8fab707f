package dev.concordat.participant.internal.spring.diagnostics;

import dev.concordat.participant.internal.support.TransparentProxy;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanCreationException;
import org.springframework.beans.factory.BeanNotOfRequiredTypeException;
import org.springframework.beans.factory.InjectionPoint;
import org.springframework.beans.factory.UnsatisfiedDependencyException;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;

/** Names the injection point that requires a class which the starter's wrapper of a bean cannot have. */
public class WrappedBeanFailureAnalyzer extends AbstractFailureAnalyzer<BeanNotOfRequiredTypeException> {

    private static final String INTERNAL =
            WrappedBeanFailureAnalyzer.class.getPackageName().replace("spring.diagnostics", "");

    @Override
    protected @Nullable FailureAnalysis analyze(Throwable rootFailure, BeanNotOfRequiredTypeException cause) {
        String actual = cause.getActualType().getName();
        if (!actual.startsWith(INTERNAL) && !actual.contains(TransparentProxy.TAG)) {
            return null;
        }
        return new FailureAnalysis(
                "Concordat wraps the bean '" + cause.getBeanName()
                        + "' for global transactions, and the wrapper cannot be a "
                        + cause.getRequiredType().getName() + ".",
                remedy(injectionPoint(rootFailure), cause),
                cause);
    }

    private static String remedy(String point, BeanNotOfRequiredTypeException cause) {
        String required = cause.getRequiredType().getSimpleName();
        String change = "In " + point + ", change the type from " + required + " to ";
        return DataSource.class.isAssignableFrom(cause.getActualType())
                ? change + "DataSource. For settings and statistics, call unwrap(" + required
                        + ".class) where you need them;"
                        + " connections from its result do not participate. If the class is your own, you can instead"
                        + " remove 'final' from it and its methods, and make its fields private."
                : change
                        + "its interface. For a builder of HTTP clients, you can instead declare a @Bean method that returns "
                        + required + ".";
    }

    /** The outer failures belong to the beans that depend on the failed one. */
    private static String injectionPoint(Throwable rootFailure) {
        for (Throwable failure = rootFailure; failure != null; failure = failure.getCause()) {
            if (failure.getCause() instanceof BeanNotOfRequiredTypeException
                    && failure instanceof BeanCreationException creation) {
                InjectionPoint point = creation instanceof UnsatisfiedDependencyException dependency
                        ? dependency.getInjectionPoint()
                        : null;
                return point == null
                        ? "the bean '" + creation.getBeanName() + "'"
                        : point.getMember().toString();
            }
        }
        return "the code that requests the bean";
    }
}
