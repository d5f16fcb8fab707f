package dev.concordat.coordinator.web;

import dev.concordat.coordinator.web.auth.RoleGuard;
import dev.concordat.coordinator.web.request.MediaTypeGuard;
import dev.concordat.coordinator.web.request.QueryGuard;
import dev.concordat.coordinator.web.request.StrictJson;
import dev.concordat.coordinator.web.request.StrictJsonConverter;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import org.springframework.boot.jackson.autoconfigure.JsonMapperBuilderCustomizer;
import org.springframework.boot.web.servlet.FilterRegistrationBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.http.converter.HttpMessageConverters;
import org.springframework.validation.Validator;
import org.springframework.web.filter.RequestContextFilter;
import org.springframework.web.servlet.config.annotation.InterceptorRegistry;
import org.springframework.web.servlet.config.annotation.WebMvcConfigurer;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.std.StdSerializer;

/** Registers the strict JSON converter ahead of Spring's own, and configures response serialization. */
@Configuration(proxyBeanMethods = false)
class WebConfiguration implements WebMvcConfigurer {

    private final StrictJson json;

    WebConfiguration(StrictJson json) {
        this.json = json;
    }

    @Override
    public void configureMessageConverters(HttpMessageConverters.ServerBuilder builder) {
        builder.addCustomConverter(new StrictJsonConverter(json));
    }

    /** Returns a validator that supports nothing, because {@code CoordinatorApplication} excludes Bean Validation. */
    @Override
    public Validator getValidator() {
        return Validator.forType(Void.class, (target, errors) -> {});
    }

    @Override
    public void addInterceptors(InterceptorRegistry registry) {
        registry.addInterceptor(new RoleGuard()).addPathPatterns("/v1/**", "/console/live");
        registry.addInterceptor(new QueryGuard()).addPathPatterns("/v1/**");
        registry.addInterceptor(new MediaTypeGuard()).addPathPatterns("/v1/**");
    }

    /** Disables Boot's filter, which binds each request to its thread. No filter here reads that, and MVC binds its own. */
    @Bean
    static FilterRegistrationBean<RequestContextFilter> noRequestContextFilter() {
        FilterRegistrationBean<RequestContextFilter> registration =
                new FilterRegistrationBean<>(new RequestContextFilter());
        registration.setEnabled(false);
        return registration;
    }

    @Bean
    static JsonMapperBuilderCustomizer instantsInMilliseconds() {
        return builder ->
                builder.addModule(new SimpleModule().addSerializer(Instant.class, new MillisecondSerializer()));
    }

    /** Writes instants with exactly three fractional digits, so that they can be compared as strings. */
    private static final class MillisecondSerializer extends StdSerializer<Instant> {

        private static final DateTimeFormatter FORMAT = DateTimeFormatter.ofPattern(
                        "uuuu-MM-dd'T'HH:mm:ss.SSS'Z'", Locale.ROOT)
                .withZone(ZoneOffset.UTC);

        /**
         * The last formatted instant. Responses written together mostly share their instants, and formatting one takes
         * as long as the rest of a response.
         */
        private volatile FormattedInstant last = new FormattedInstant(Instant.EPOCH, FORMAT.format(Instant.EPOCH));

        private record FormattedInstant(Instant instant, String text) {}

        MillisecondSerializer() {
            super(Instant.class);
        }

        @Override
        public void serialize(Instant value, JsonGenerator generator, SerializationContext context) {
            FormattedInstant formatted = last;
            if (!formatted.instant().equals(value)) {
                formatted = new FormattedInstant(value, FORMAT.format(value));
                last = formatted;
            }
            generator.writeString(formatted.text());
        }
    }
}
