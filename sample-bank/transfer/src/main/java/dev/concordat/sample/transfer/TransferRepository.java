package dev.concordat.sample.transfer;

import java.util.List;
import org.springframework.data.jdbc.repository.query.Query;
import org.springframework.data.repository.Repository;

/** Repository of completed transfers. */
interface TransferRepository extends Repository<Transfer, String> {

    long count();

    List<Transfer> findByFeeCentsGreaterThan(long cents);

    @Query("""
            select (select count(*) from notification) as received,
                   (select count(*) from transfer t where announced
                    and not exists (select 1 from notification n where n.transaction_id = t.transaction_id)) as missing,
                   (select count(*) from notification n
                    where not exists (select 1 from transfer t where t.transaction_id = n.transaction_id)) as unexpected
            """)
    EffectAuditor.EventAudit auditEvents();
}
