package dev.concordat.participant.internal.support;

import java.util.function.UnaryOperator;
import org.springframework.beans.factory.config.BeanPostProcessor;

/** Replaces each initialized bean with the result of a function. */
public record BeanReplacer(UnaryOperator<Object> replacement) implements BeanPostProcessor {

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        return replacement.apply(bean);
    }
}
