package dev.concordat.coordinator.console;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.io.Resource;
import org.springframework.http.CacheControl;
import org.springframework.util.DigestUtils;
import org.springframework.web.servlet.config.annotation.ResourceHandlerRegistration;
import org.springframework.web.servlet.config.annotation.ResourceHandlerRegistry;
import org.springframework.web.servlet.config.annotation.WebMvcConfigurer;
import org.webjars.WebJarVersionLocator;

/**
 * Serves the console's scripts and styles. Browsers revalidate them on every use, so that no page mixes two versions.
 */
@Configuration(proxyBeanMethods = false)
class ConsoleFiles implements WebMvcConfigurer {

    private static final String LIT = "lit-html";

    private final Map<String, String> etags = new ConcurrentHashMap<>();

    @Override
    public void addResourceHandlers(ResourceHandlerRegistry registry) {
        requireRevalidation(
                registry.addResourceHandler("/console/assets/**").addResourceLocations("classpath:/console/"));
        requireRevalidation(registry.addResourceHandler("/console/lit/**")
                .addResourceLocations("classpath:/META-INF/resources/webjars/lit-html/"
                        + new WebJarVersionLocator().version(LIT) + "/"));
    }

    private void requireRevalidation(ResourceHandlerRegistration files) {
        files.setCacheControl(CacheControl.noCache())
                .setUseLastModified(false)
                .setEtagGenerator(file -> etags.computeIfAbsent(file.getDescription(), name -> etag(file)));
    }

    private static String etag(Resource file) {
        try {
            return '"' + DigestUtils.md5DigestAsHex(file.getContentAsByteArray()) + '"';
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
