package dev.concordat.participant.internal.spring.annotation;

import dev.concordat.participant.GlobalTransactional;
import dev.concordat.participant.Prepare;
import dev.concordat.participant.internal.spring.properties.MissingTransactionalProperties;
import dev.concordat.participant.internal.spring.properties.MissingTransactionalProperties.Mode;
import dev.concordat.participant.internal.spring.settings.InvalidSettingException;
import dev.concordat.participant.internal.support.WarnOnce;
import dev.concordat.participant.internal.transaction.demarcation.ApplicationRules;
import dev.concordat.participant.internal.transaction.demarcation.OptionRules;
import dev.concordat.participant.internal.transaction.demarcation.RollbackRules;
import java.lang.reflect.Method;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.env.Environment;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.interceptor.RollbackRuleAttribute;
import org.springframework.transaction.interceptor.TransactionAttribute;
import org.springframework.transaction.interceptor.TransactionAttributeSource;
import org.springframework.util.ClassUtils;

/**
 * Compares each {@code @GlobalTransactional} with the {@code @Transactional} of its method. Without a writable one, JPA drops
 * changes while the called services commit. Thread-safe.
 */
final class LocalTransactionCheck {

    private static final Logger LOG = LoggerFactory.getLogger(LocalTransactionCheck.class);
    private static final String JPA_FACTORY = "jakarta.persistence.EntityManagerFactory";
    private static final String REMEDY =
            "Add @Transactional beside @GlobalTransactional. If the method only calls other services"
                    + " and should hold no connection, add @Transactional(propagation = Propagation.SUPPORTS), with Spring's Propagation."
                    + " concordat.participant.missing-transactional=allow switches this check off.";
    private static final Set<Integer> WITHOUT_TRANSACTION = Set.of(
            TransactionDefinition.PROPAGATION_SUPPORTS,
            TransactionDefinition.PROPAGATION_NOT_SUPPORTED,
            TransactionDefinition.PROPAGATION_NEVER);

    private final ListableBeanFactory beans;
    private final ApplicationRules localRules;
    private final Mode mode;

    /** A lazy bean is checked twice, and several beans can share a method. */
    private final WarnOnce logged = new WarnOnce();

    LocalTransactionCheck(ListableBeanFactory beans, Environment environment) {
        this.beans = beans;
        this.localRules = new ApplicationRules(() ->
                beans.getBeanProvider(TransactionAttributeSource.class).stream().toList());
        this.mode = MissingTransactionalProperties.read(environment).missingTransactional();
    }

    /** Warns of differing rollback rules, and returns the problem for {@link #report} if the method would lose JPA changes. */
    Optional<String> check(Method method, Class<?> type, GlobalTransactional global) {
        if (global.snapshot().length > 0 || OptionRules.excludesTransactions(global.propagation())) {
            return Optional.empty();
        }
        String location = ClassUtils.getQualifiedMethodName(method, type);
        List<TransactionAttribute> local = localRules.find(method, type);
        RollbackRules.noRollbackRules(local)
                .map(RollbackRuleAttribute::getExceptionName)
                .filter(exception -> abortsOn(exception, global, type))
                .forEach(exception -> warnOfLocalRule(location, exception));
        if (mode == Mode.ALLOW
                || !isConversation(global)
                || isDeliberate(method)
                || local.stream().anyMatch(LocalTransactionCheck::isWritable)
                || !hasJpa()) {
            return Optional.empty();
        }
        return Optional.of(location
                + (local.isEmpty()
                        ? " has no @Transactional"
                        : " inherits a @Transactional that "
                                + (local.get(0).isReadOnly() ? "is readOnly" : "begins no transaction")));
    }

    void report(Collection<String> problems) {
        if (!problems.isEmpty()) {
            throw new InvalidSettingException(
                    "JPA would not save the changes of these @GlobalTransactional methods, although the services that they call commit:\n"
                            + String.join("\n", problems),
                    REMEDY);
        }
    }

    private void warnOfLocalRule(String location, String exception) {
        if (logged.tryAcquire(location + " " + exception)) {
            LOG.warn(
                    "Only the @Transactional of a method has noRollbackFor, so that exception still aborts the global transaction."
                            + " List it in the noRollbackFor of @GlobalTransactional too, at={}, exception={}",
                    location,
                    exception);
        }
    }

    /** {@code exception} is a class name, or a part of one. A {@code rollbackFor} of that very class is deliberate. */
    private boolean abortsOn(String exception, GlobalTransactional global, Class<?> owner) {
        if (!ClassUtils.isPresent(exception, owner.getClassLoader())) {
            return Stream.of(global.noRollbackFor())
                    .noneMatch(rule -> rule.getName().contains(exception) || rule.isAssignableFrom(Exception.class));
        }
        Class<?> thrown = ClassUtils.resolveClassName(exception, owner.getClassLoader());
        return !covers(global.noRollbackFor(), thrown)
                && Stream.of(global.rollbackFor()).noneMatch(thrown::equals);
    }

    private static boolean covers(Class<?>[] rules, Class<?> thrown) {
        return Stream.of(rules).anyMatch(rule -> rule.isAssignableFrom(thrown));
    }

    private static boolean isConversation(GlobalTransactional global) {
        return !isSaga(global) && global.prepare() != Prepare.ON_RETURN;
    }

    private static boolean isSaga(GlobalTransactional global) {
        return global.saga() || !global.resume().isEmpty();
    }

    private static boolean isDeliberate(Method method) {
        MergedAnnotations own = MergedAnnotations.from(method, MergedAnnotations.SearchStrategy.TYPE_HIERARCHY);
        return own.isPresent(Transactional.class) || own.isPresent("jakarta.transaction.Transactional");
    }

    private static boolean isWritable(TransactionAttribute local) {
        return !local.isReadOnly() && !WITHOUT_TRANSACTION.contains(local.getPropagationBehavior());
    }

    private boolean hasJpa() {
        ClassLoader loader = getClass().getClassLoader();
        return ClassUtils.isPresent(JPA_FACTORY, loader)
                && BeanFactoryUtils.beanNamesForTypeIncludingAncestors(
                                        beans, ClassUtils.resolveClassName(JPA_FACTORY, loader), true, false)
                                .length
                        > 0;
    }
}
