package dev.concordat.participant.internal.spring.properties;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * One-phase commit.
 *
 * @param onePhaseCommit Whether a transaction that writes one database and involves no other process commits there
 *     directly. The coordinators have no record of such a transaction.
 */
@ConfigurationProperties("concordat")
public record OnePhaseProperties(@DefaultValue("false") boolean onePhaseCommit) {}
