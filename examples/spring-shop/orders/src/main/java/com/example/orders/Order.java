package com.example.orders;

import jakarta.validation.constraints.NotBlank;
import jakarta.validation.constraints.Pattern;
import jakarta.validation.constraints.Positive;

/** An order as a client sends it. The client chooses the id, so that it can repeat the request. */
public record Order(
    @NotBlank @Pattern(regexp = "[\\w-]{1,64}") String id,
    @NotBlank String customer,
    @Positive long cents) {}
