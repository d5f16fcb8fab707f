package dev.concordat.verification.incidents;

import jakarta.servlet.Filter;
import jakarta.servlet.http.HttpServletRequest;
import java.util.Arrays;
import org.springframework.boot.web.servlet.FilterRegistrationBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.Ordered;
import org.springframework.security.authorization.AuthorizationDecision;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.core.userdetails.User;
import org.springframework.security.web.SecurityFilterChain;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/** An endpoint that Spring Security admits only for one host and client, and that returns what it has received. */
@Configuration(proxyBeanMethods = false)
@RestController
class TenantEndpoint {

    static final String HOST = "tenant-a.example";
    static final String CLIENT = "192.0.2.7";

    @Bean
    SecurityFilterChain tenantRules(HttpSecurity http) {
        return http.csrf(csrf -> csrf.disable())
                .x509(x509 -> x509.userDetailsService(
                        name -> User.withUsername(name).password("").build()))
                .authorizeHttpRequests(requests -> requests.requestMatchers("/tenant")
                        .access((user, context) -> new AuthorizationDecision(
                                context.getRequest().getServerName().equals(HOST)
                                        && context.getRequest().getRemoteAddr().equals(CLIENT)))
                        .anyRequest()
                        .permitAll())
                .build();
    }

    /** Makes the container consume a form, and reads an upload, before the starter's filter runs. */
    @Bean
    FilterRegistrationBean<Filter> earlyFilter() {
        FilterRegistrationBean<Filter> registration = new FilterRegistrationBean<>((request, response, chain) -> {
            request.setAttribute("language", request.getParameter("language"));
            if ("text/csv".equals(request.getContentType())) {
                request.setAttribute("upload", request.getInputStream().readAllBytes());
            }
            chain.doFilter(request, response);
        });
        registration.setOrder(Ordered.HIGHEST_PRECEDENCE + 1);
        return registration;
    }

    @Bean
    FilterRegistrationBean<Filter> tenantFilter() {
        FilterRegistrationBean<Filter> registration = new FilterRegistrationBean<>((request, response, chain) -> {
            request.setAttribute("tenant", request.getServerName());
            chain.doFilter(request, response);
        });
        registration.setOrder(Ordered.HIGHEST_PRECEDENCE);
        return registration;
    }

    @PostMapping("/tenant")
    String describe(HttpServletRequest request) {
        return request.getAttribute("tenant") + " " + request.getRequestURL() + " " + request.getRemoteUser() + " "
                + Arrays.toString(request.getParameterValues("amount")) + " " + request.getLocalPort();
    }
}
