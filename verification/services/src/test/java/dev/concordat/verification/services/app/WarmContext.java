package dev.concordat.verification.services.app;

import org.springframework.boot.web.server.servlet.context.AnnotationConfigServletWebServerApplicationContext;
import org.springframework.core.io.DefaultResourceLoader;
import org.springframework.core.type.classreading.CachingMetadataReaderFactory;
import org.springframework.core.type.classreading.MetadataReaderFactory;

/** Shares Spring's caches of class files and annotations among all contexts, so that they start faster. */
final class WarmContext extends AnnotationConfigServletWebServerApplicationContext {

    private static final MetadataReaderFactory CLASS_FILES =
            new CachingMetadataReaderFactory(new DefaultResourceLoader()) {
                @Override
                public void clearCache() {}
            };

    WarmContext() {
        registerBean(
                "org.springframework.boot.autoconfigure.internalCachingMetadataReaderFactory",
                MetadataReaderFactory.class,
                () -> CLASS_FILES);
    }

    @Override
    protected void resetCommonCaches() {}
}
