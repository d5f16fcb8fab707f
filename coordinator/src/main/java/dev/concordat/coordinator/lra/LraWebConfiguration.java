package dev.concordat.coordinator.lra;

import dev.concordat.coordinator.web.auth.RoleGuard;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.util.Objects;
import org.springframework.context.annotation.Configuration;
import org.springframework.web.servlet.HandlerInterceptor;
import org.springframework.web.servlet.config.annotation.InterceptorRegistry;
import org.springframework.web.servlet.config.annotation.WebMvcConfigurer;

/** Registers the interceptors of the LRA API. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnLra
class LraWebConfiguration implements WebMvcConfigurer {

    @Override
    public void addInterceptors(InterceptorRegistry registry) {
        registry.addInterceptor(new ApiVersionInterceptor()).addPathPatterns(LraSettings.PATH + "/**");
        registry.addInterceptor(new RoleGuard()).addPathPatterns(LraSettings.PATH + "/**");
    }

    /** Returns the client's API version in every response. */
    private static final class ApiVersionInterceptor implements HandlerInterceptor {

        @Override
        public boolean preHandle(HttpServletRequest request, HttpServletResponse response, Object handler) {
            response.setHeader(
                    LraHeaders.API_VERSION,
                    Objects.requireNonNullElse(request.getHeader(LraHeaders.API_VERSION), "1.3"));
            return true;
        }
    }
}
