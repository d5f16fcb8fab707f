package dev.concordat.participant.autoconfigure;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.boot.autoconfigure.condition.ConditionOutcome;
import org.springframework.boot.autoconfigure.condition.SpringBootCondition;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.core.type.AnnotatedTypeMetadata;

/** Matches if the property binds to true. {@code @ConditionalOnProperty} would disagree with the binder on {@code on} or {@code no}. */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@Conditional(ConditionalOnFlag.IsSet.class)
@interface ConditionalOnFlag {

    String value();

    final class IsSet extends SpringBootCondition {

        @Override
        public ConditionOutcome getMatchOutcome(ConditionContext context, AnnotatedTypeMetadata metadata) {
            String name = metadata.getAnnotations().get(ConditionalOnFlag.class).getString("value");
            boolean set = Boolean.TRUE.equals(Binder.get(context.getEnvironment())
                    .bind(name, Boolean.class)
                    .orElse(false));
            return new ConditionOutcome(set, name + " is " + set);
        }
    }
}
