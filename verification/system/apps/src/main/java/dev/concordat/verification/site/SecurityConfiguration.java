package dev.concordat.verification.site;

import jakarta.servlet.DispatcherType;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpMethod;
import org.springframework.security.config.Customizer;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.core.userdetails.User;
import org.springframework.security.core.userdetails.UserDetailsService;
import org.springframework.security.web.SecurityFilterChain;

/** Requires a password and a CSRF token for every request but GET. No path is exempt, not even {@code /concordat}. */
@Configuration(proxyBeanMethods = false)
public class SecurityConfiguration {

    private static final String PASSWORD = "for-tests";
    private static final String CSRF_TOKEN = "double-submit";

    /** The headers with which a request passes both checks. */
    public static final Map<String, String> CREDENTIALS = Map.of(
            HttpHeaders.AUTHORIZATION,
            "Basic " + HttpHeaders.encodeBasicAuth("service", PASSWORD, StandardCharsets.UTF_8),
            HttpHeaders.COOKIE,
            "XSRF-TOKEN=" + CSRF_TOKEN,
            "X-XSRF-TOKEN",
            CSRF_TOKEN);

    @Bean
    SecurityFilterChain securityFilterChain(HttpSecurity http) {
        return http.authorizeHttpRequests(requests -> requests.dispatcherTypeMatchers(DispatcherType.ERROR)
                        .permitAll()
                        .requestMatchers(HttpMethod.GET)
                        .permitAll()
                        .anyRequest()
                        .authenticated())
                .httpBasic(Customizer.withDefaults())
                .csrf(csrf -> csrf.spa())
                .build();
    }

    /** Not the in-memory manager: it would upgrade the password to bcrypt, which costs 100 ms for each request. */
    @Bean
    UserDetailsService users() {
        return name -> User.withUsername(name).password("{noop}" + PASSWORD).build();
    }
}
