package dev.concordat.participant.calls;

import dev.concordat.participant.testapp.NotesApplication;
import jakarta.servlet.DispatcherType;
import jakarta.servlet.Filter;
import jakarta.servlet.http.HttpServletResponse;
import org.springframework.boot.web.servlet.FilterRegistrationBean;
import org.springframework.cloud.openfeign.EnableFeignClients;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.web.filter.ShallowEtagHeaderFilter;
import org.springframework.web.reactive.function.client.WebClient;
import org.springframework.web.service.registry.HttpServiceGroup;
import org.springframework.web.service.registry.ImportHttpServices;
import org.springframework.web.util.ContentCachingResponseWrapper;
import org.springframework.web.util.WebUtils;

/** A test application that uses every supported HTTP client. */
@Import({NotesApplication.class, CallsController.class, UnlistedController.class, Rooms.class})
@EnableFeignClients(clients = HotelFeign.class)
@ImportHttpServices(
        group = "hotel-reactive",
        types = ReactiveHotel.class,
        clientType = HttpServiceGroup.ClientType.WEB_CLIENT)
class CallsApplication {

    /** A filter that keeps its response wrapper across an asynchronous dispatch. */
    @Bean
    FilterRegistrationBean<ShallowEtagHeaderFilter> etags() {
        FilterRegistrationBean<ShallowEtagHeaderFilter> registration =
                new FilterRegistrationBean<>(new ShallowEtagHeaderFilter());
        registration.addUrlPatterns("/etag/*");
        registration.setDispatcherTypes(DispatcherType.REQUEST, DispatcherType.ASYNC);
        return registration;
    }

    /** A typical filter that logs response bodies. */
    @Bean
    FilterRegistrationBean<Filter> bodyLogger() {
        FilterRegistrationBean<Filter> registration = new FilterRegistrationBean<>((request, response, chain) -> {
            ContentCachingResponseWrapper existing =
                    WebUtils.getNativeResponse(response, ContentCachingResponseWrapper.class);
            ContentCachingResponseWrapper caching =
                    existing != null ? existing : new ContentCachingResponseWrapper((HttpServletResponse) response);
            chain.doFilter(request, caching);
            caching.setIntHeader("Logged-Bytes", caching.getContentSize());
            caching.copyBodyToResponse();
        });
        registration.addUrlPatterns("/cached/*");
        return registration;
    }

    @Bean
    WebClient webClient(WebClient.Builder builder) {
        return builder.build();
    }
}
