package dev.concordat.participant.internal.spring.participation;

import dev.concordat.participant.internal.spring.settings.InvalidSettingException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;

/** Fails the startup if a bean is an {@link UnsupportedPart} and is not excluded, and warns of one that is created later. Thread-safe. */
public final class UnsupportedParts implements Participation.Source, SmartInitializingSingleton {

    private static final Logger LOG = LoggerFactory.getLogger(UnsupportedParts.class);

    private final ConfigurableListableBeanFactory beans;
    private final Set<String> excluded;

    private final Set<Finding> findings = new CopyOnWriteArraySet<>();

    private record Finding(UnsupportedPart part, String bean) {

        /** A DataSource that is only left out of this report would still refuse global transactions. */
        String property() {
            return part == UnsupportedPart.SHARDING_SPHERE
                    ? "concordat.participant.excluded-data-sources"
                    : "concordat.excluded-beans";
        }
    }

    public UnsupportedParts(ConfigurableListableBeanFactory beans, Set<String> excluded) {
        this.beans = beans;
        this.excluded = excluded;
    }

    /** Records a part, also one that the type of its bean does not reveal. */
    public void add(UnsupportedPart part, String bean) {
        Finding finding = new Finding(part, bean);
        if (findings.add(finding) && !excluded.contains(bean)) {
            LOG.warn(
                    "A bean is not supported in global transactions. Replace, remove or exclude it, kind={}, bean={}, problem={}, exclusion={}",
                    part.kind(),
                    bean,
                    part.problem(),
                    finding.property() + "=" + bean);
        }
    }

    @Override
    public void afterSingletonsInstantiated() {
        inspectBeans();

        List<Finding> open = findings.stream()
                .filter(finding -> !excluded.contains(finding.bean()))
                .toList();
        if (!open.isEmpty()) {
            throw new InvalidSettingException(
                    "The application does not start, because it has beans that global transactions do not support."
                            + open.stream()
                                    .map(finding -> "\n- '" + finding.bean() + "': "
                                            + finding.part().problem())
                                    .collect(Collectors.joining())
                            + "\nTo keep them, set " + exclusions(open) + ".",
                    "Replace or remove each of these beans, or exclude it as shown. The work of an excluded bean is"
                            + " not atomic with global transactions.");
        }
    }

    private static String exclusions(List<Finding> findings) {
        return findings.stream()
                .map(Finding::property)
                .distinct()
                .map(property -> findings.stream()
                        .filter(finding -> finding.property().equals(property))
                        .map(Finding::bean)
                        .distinct()
                        .collect(Collectors.joining(",", property + "=", "")))
                .collect(Collectors.joining(" and "));
    }

    private void inspectBeans() {
        List<UnsupportedPart> present = Stream.of(UnsupportedPart.values())
                .filter(part -> part.isPresent(beans.getBeanClassLoader()))
                .toList();
        if (present.isEmpty()) {
            return;
        }

        for (String name : beans.getBeanNamesForType(Object.class, true, false)) {
            String bean = ScopedProxyUtils.isScopedTarget(name) ? ScopedProxyUtils.getOriginalBeanName(name) : name;
            Class<?> type = typeOf(name);
            present.stream().filter(part -> type != null && part.matches(type)).forEach(part -> add(part, bean));
        }
    }

    /** Creates no bean. */
    private @Nullable Class<?> typeOf(String name) {
        Object singleton = beans.getSingleton(name);
        return singleton == null || singleton instanceof FactoryBean<?>
                ? beans.getType(name, false)
                : AopProxyUtils.ultimateTargetClass(singleton);
    }

    @Override
    public Iterable<Participation> all() {
        return findings.stream()
                .map(finding -> new Participation(
                        finding.part().kind(),
                        finding.bean(),
                        Participation.Status.NOT_PARTICIPATING,
                        excluded.contains(finding.bean())
                                ? "it is excluded"
                                : finding.part().problem()))
                .toList();
    }
}
