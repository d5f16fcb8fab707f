package dev.concordat.coordinator.lra;

import dev.concordat.coordinator.dispatch.BackOff;
import dev.concordat.coordinator.dispatch.DispatchSettings;
import dev.concordat.coordinator.dispatch.http.GatewaySettings;
import dev.concordat.coordinator.dispatch.http.TextClient;
import dev.concordat.coordinator.loop.Loop;
import dev.concordat.coordinator.runtime.AppliedFeed;
import dev.concordat.coordinator.runtime.LogAccess;
import dev.concordat.coordinator.security.AllowedUrls;
import dev.concordat.coordinator.web.auth.RoleGuard;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.time.InstantSource;
import java.util.Objects;
import java.util.Random;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.web.servlet.HandlerInterceptor;
import org.springframework.web.servlet.config.annotation.InterceptorRegistry;
import org.springframework.web.servlet.config.annotation.WebMvcConfigurer;

/** Wires the LRA coordinator. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnLra
class LraConfiguration implements WebMvcConfigurer {

    @Override
    public void addInterceptors(InterceptorRegistry registry) {
        registry.addInterceptor(new ApiVersionInterceptor()).addPathPatterns(LraSettings.PATH + "/**");
        registry.addInterceptor(new RoleGuard()).addPathPatterns(LraSettings.PATH + "/**");
    }

    @Bean
    LraStore lraStore(LogAccess log, InstantSource clock) {
        return new LraStore(log, clock);
    }

    @Bean
    TextClient lraClient(GatewaySettings settings, AllowedUrls allowed) {
        return new TextClient("lra", settings, allowed);
    }

    @Bean
    LraScheduler lraScheduler(
            LraStore store,
            TextClient client,
            AllowedUrls allowed,
            DispatchSettings dispatch,
            InstantSource clock,
            AppliedFeed feed) {
        BackOff backOff = new BackOff(dispatch.firstBackOff(), dispatch.maxBackOff(), new Random());
        CallbackRunner runner = new CallbackRunner(store, new CallbackSender(client, allowed)::send, backOff, clock);
        LraScheduler scheduler = new LraScheduler(runner::runNext, clock);
        feed.subscribe(scheduler);
        return scheduler;
    }

    @Bean
    Loop lraLoop(LraScheduler scheduler) {
        return Loop.start(Thread.ofVirtual().name("lra-scheduler"), scheduler::startDueWork);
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
