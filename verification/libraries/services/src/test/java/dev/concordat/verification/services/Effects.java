package dev.concordat.verification.services;

import java.util.List;

/** The committed rows of a plan's customers, and its published messages. */
record Effects(List<String> rows, List<String> messages) {}
