package dev.concordat.participant.internal.jdbc.dialect;

import dev.concordat.participant.internal.recovery.Diagnosis;
import dev.concordat.protocol.internal.ReplicationRisk;
import java.util.List;

/**
 * The result of one check of the settings that can change while a service runs.
 *
 * @param findings what keeps the database from accepting branches
 * @param warnings the risks that no policy rejects
 */
public record SettingsReport(List<Diagnosis> findings, List<ReplicationRisk> warnings) {}
