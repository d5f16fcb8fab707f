package dev.concordat.verification.endings.app;

import jakarta.servlet.Filter;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.web.servlet.FilterRegistrationBean;
import org.springframework.context.annotation.Bean;
import org.springframework.core.Ordered;
import org.springframework.web.filter.ShallowEtagHeaderFilter;

/** A service that is both a caller and a callee. It uses only the API that Spring Boot 3.5 and 4 share. */
@SpringBootApplication(proxyBeanMethods = false)
public class EndingsApplication {

    public static void main(String[] arguments) {
        SpringApplication.run(EndingsApplication.class, arguments);
    }

    @Bean
    FilterRegistrationBean<Filter> firstFilter() {
        FilterRegistrationBean<Filter> registration = new FilterRegistrationBean<>((request, response, chain) ->
                filter((HttpServletRequest) request, (HttpServletResponse) response, chain));
        registration.setOrder(Ordered.HIGHEST_PRECEDENCE);
        return registration;
    }

    @Bean
    Filter etagFilter() {
        return new ShallowEtagHeaderFilter() {
            @Override
            protected boolean shouldNotFilter(HttpServletRequest request) {
                // On Tomcat 11, this filter loses the body of a forward even without the starter.
                return surrounding(request) != Surrounding.ETAG_FILTER
                        || request.getRequestURI().contains("FORWARD");
            }
        };
    }

    private static Surrounding surrounding(HttpServletRequest request) {
        String name = request.getParameter("around");
        return name == null ? Surrounding.NOTHING : Surrounding.valueOf(name);
    }

    private static void filter(HttpServletRequest request, HttpServletResponse response, FilterChain chain)
            throws ServletException, IOException {
        if (request.getRequestURI().startsWith("/v1/")) {
            request.getRequestDispatcher(request.getRequestURI().substring("/v1".length()))
                    .forward(request, response);
            return;
        }
        try {
            chain.doFilter(request, response);
        } catch (ServletException failure) {
            switch (surrounding(request)) {
                case FILTER_SWALLOWS -> request.getServletContext().log("The request failed");
                case FILTER_REDIRECTS -> response.sendRedirect("/done");
                case FILTER_FORWARDS -> request.getRequestDispatcher("/done").forward(request, response);
                default -> throw failure;
            }
        }
    }
}
