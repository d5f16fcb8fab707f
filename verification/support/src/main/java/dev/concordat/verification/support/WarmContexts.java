package dev.concordat.verification.support;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.ApplicationContextFactory;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.web.server.servlet.context.AnnotationConfigServletWebServerApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.io.DefaultResourceLoader;
import org.springframework.core.type.classreading.CachingMetadataReaderFactory;
import org.springframework.core.type.classreading.MetadataReaderFactory;

/**
 * Creates servlet contexts that share Spring's caches of class files and annotations, so that all but the first in a
 * JVM start faster. Only for applications whose classes are on the JVM's class path.
 */
public final class WarmContexts implements ApplicationContextFactory {

    private static final MetadataReaderFactory CLASS_FILES =
            new CachingMetadataReaderFactory(new DefaultResourceLoader(WarmContexts.class.getClassLoader())) {
                @Override
                public void clearCache() {}
            };

    @Override
    public @Nullable ConfigurableApplicationContext create(@Nullable WebApplicationType type) {
        if (type != WebApplicationType.SERVLET) {
            return DEFAULT.create(type);
        }
        GenericApplicationContext context = new WarmContext();
        context.registerBean(
                "org.springframework.boot.autoconfigure.internalCachingMetadataReaderFactory",
                MetadataReaderFactory.class,
                () -> CLASS_FILES);
        return context;
    }

    private static final class WarmContext extends AnnotationConfigServletWebServerApplicationContext {

        @Override
        protected void resetCommonCaches() {}
    }
}
