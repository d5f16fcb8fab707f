package dev.concordat.sample.transfer;

import org.springframework.data.repository.Repository;

/** Repository of completed transfers. */
interface TransferRepository extends Repository<Transfer, String> {

    long count();
}
