package dev.concordat.participant.internal.spring.annotation;

import dev.concordat.participant.GlobalTransactional;
import dev.concordat.participant.Prepare;
import dev.concordat.participant.internal.spring.settings.InvalidSettingException;
import dev.concordat.participant.internal.transaction.demarcation.ApplicationRules;
import dev.concordat.participant.internal.transaction.demarcation.OptionRules;
import dev.concordat.participant.internal.transaction.demarcation.RollbackRules;
import java.lang.reflect.Method;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.core.annotation.MergedAnnotations;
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
    private final boolean rejects;

    LocalTransactionCheck(ListableBeanFactory beans, boolean rejects) {
        this.beans = beans;
        this.localRules = new ApplicationRules(() ->
                beans.getBeanProvider(TransactionAttributeSource.class).stream().toList());
        this.rejects = rejects;
    }

    /** Returns the problem for {@link #report} if the method would lose JPA changes. */
    Optional<String> check(Method method, Class<?> type, GlobalTransactional global) {
        if (!canWrite(global)) {
            return Optional.empty();
        }
        String location = ClassUtils.getQualifiedMethodName(method, type);
        List<TransactionAttribute> local = localRules.find(method, type);
        if (!rejects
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

    /** Describes each exception after which the local transaction commits, but the global one would discard that work. */
    List<String> findRuleConflicts(Method method, Class<?> type, GlobalTransactional global) {
        if (!canWrite(global)) {
            return List.of();
        }
        // An application-wide default is not the method's own request.
        List<RollbackRuleAttribute> defaults =
                RollbackRules.noRollbackRules(localRules.defaults()).toList();
        return RollbackRules.noRollbackRules(localRules.find(method, type))
                .filter(rule -> !defaults.contains(rule))
                .map(RollbackRuleAttribute::getExceptionName)
                .filter(exception -> abortsOn(exception, global, type))
                .map(exception -> "Only its @Transactional lists " + exception
                        + " in noRollbackFor, so that exception would abort the global transaction and undo the"
                        + " method's writes. List it in the noRollbackFor of @GlobalTransactional too, or in its"
                        + " rollbackFor if it should abort")
                .toList();
    }

    private static boolean canWrite(GlobalTransactional global) {
        return global.snapshot().length == 0 && !OptionRules.excludesTransactions(global.propagation());
    }

    /** {@code exception} is a class name, or a part of one. A {@code rollbackFor} of that very class is deliberate. */
    private boolean abortsOn(String exception, GlobalTransactional global, Class<?> owner) {
        if (!ClassUtils.isPresent(exception, owner.getClassLoader())) {
            return !covers(global.noRollbackFor(), Exception.class)
                    && Stream.concat(Stream.of(global.noRollbackFor()), Stream.of(global.rollbackFor()))
                            .noneMatch(rule -> rule.getName().contains(exception));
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
