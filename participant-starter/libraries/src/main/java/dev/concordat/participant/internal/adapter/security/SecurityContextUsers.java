package dev.concordat.participant.internal.adapter.security;

import dev.concordat.participant.internal.feature.idempotency.Users;
import java.security.Principal;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.springframework.beans.BeanUtils;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.security.authentication.AbstractAuthenticationToken;
import org.springframework.security.authentication.AuthenticationTrustResolver;
import org.springframework.security.authentication.AuthenticationTrustResolverImpl;
import org.springframework.security.core.AuthenticatedPrincipal;
import org.springframework.security.core.Authentication;
import org.springframework.security.core.context.SecurityContextHolder;
import org.springframework.security.core.context.SecurityContextHolderStrategy;
import org.springframework.security.core.userdetails.UserDetails;
import org.springframework.util.ClassUtils;
import org.springframework.util.StringUtils;
import org.springframework.util.function.SingletonSupplier;

/** Finds the user in the thread's {@code SecurityContext}. Loaded only with Spring Security. Thread-safe. */
public final class SecurityContextUsers implements Users {

    private final AuthenticationTrustResolver trust = new AuthenticationTrustResolverImpl();
    private final Supplier<Optional<SecurityContextHolderStrategy>> declaredStrategy;

    public SecurityContextUsers(BeanFactory beans) {
        this.declaredStrategy = SingletonSupplier.of(() -> Optional.ofNullable(
                beans.getBeanProvider(SecurityContextHolderStrategy.class).getIfUnique()))::obtain;
    }

    @Override
    public Optional<User> current() {
        Authentication authentication = declaredStrategy
                .get()
                .orElseGet(SecurityContextHolder::getContextHolderStrategy)
                .getContext()
                .getAuthentication();
        if (authentication == null) {
            return Optional.empty();
        }
        if (!authentication.isAuthenticated() || trust.isAnonymous(authentication)) {
            return Optional.of(new Guest());
        }
        Object principal = authentication.getPrincipal();
        String name = principal == null || hasName(authentication, principal) ? authentication.getName() : null;
        return Optional.of(
                StringUtils.hasText(name)
                        ? new Named(name)
                        : new Unnamed(Objects.requireNonNullElse(principal, authentication)));
    }

    /** For any other principal, {@code getName()} returns its {@code toString()}, which may differ in each request. */
    private static boolean hasName(Authentication authentication, Object principal) {
        return principal instanceof UserDetails
                || principal instanceof AuthenticatedPrincipal
                || principal instanceof Principal
                || BeanUtils.isSimpleValueType(principal.getClass())
                || ClassUtils.getMethod(authentication.getClass(), "getName").getDeclaringClass()
                        != AbstractAuthenticationToken.class;
    }
}
