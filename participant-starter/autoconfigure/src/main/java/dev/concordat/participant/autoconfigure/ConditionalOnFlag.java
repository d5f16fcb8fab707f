package dev.concordat.participant.autoconfigure;

import dev.concordat.participant.internal.spring.startup.AotSwitches;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.boot.autoconfigure.condition.ConditionOutcome;
import org.springframework.boot.autoconfigure.condition.SpringBootCondition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.core.type.AnnotatedTypeMetadata;

/**
 * Matches if the property binds to true. {@code @ConditionalOnProperty} would disagree with the binder on {@code on} or {@code no}.
 * During AOT processing it always matches, and {@link AotSwitches} decides at run time, so no other condition may depend on the bean.
 */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@Conditional(ConditionalOnFlag.IsSet.class)
@interface ConditionalOnFlag {

    String value();

    final class IsSet extends SpringBootCondition {

        @Override
        public ConditionOutcome getMatchOutcome(ConditionContext context, AnnotatedTypeMetadata metadata) {
            String name = flagOf(metadata);
            if (AotSwitches.isProcessing()) {
                return ConditionOutcome.match(name + " is read at run time");
            }
            boolean set = AotSwitches.isSet(context.getEnvironment(), name);
            return new ConditionOutcome(set, name + " is " + set);
        }

        static String flagOf(AnnotatedTypeMetadata metadata) {
            return metadata.getAnnotations().get(ConditionalOnFlag.class).getString("value");
        }
    }
}
