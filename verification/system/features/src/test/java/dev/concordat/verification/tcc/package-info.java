/** Tests TCC branches and independent transactions, also with entities, tenants and several databases. */
@NullMarked
package dev.concordat.verification.tcc;

import org.jspecify.annotations.NullMarked;
