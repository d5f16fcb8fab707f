package dev.concordat.verification.e2e;

import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * Injects the JVM's shared {@link Sample} into each test, and afterwards restarts the processes that the test killed.
 */
final class SampleExtension implements ParameterResolver, AfterEachCallback {

    private static final ExtensionContext.Namespace NAMESPACE =
            ExtensionContext.Namespace.create(SampleExtension.class);

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == Sample.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        return sample(context);
    }

    @Override
    public void afterEach(ExtensionContext context) {
        sample(context).restartKilled();
    }

    /** JUnit's store closes the sample after the last test. */
    private static Sample sample(ExtensionContext context) {
        return context.getRoot().getStore(NAMESPACE).computeIfAbsent("sample", key -> Sample.start(), Sample.class);
    }
}
