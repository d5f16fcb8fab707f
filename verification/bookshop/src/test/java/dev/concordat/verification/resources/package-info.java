/** Tests of participants that are not prepared transactions: resources written against the SPI, and TCC branches. */
@NullMarked
package dev.concordat.verification.resources;

import org.jspecify.annotations.NullMarked;
