package io.quorate.gateway.internal.builtin;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import com.google.protobuf.TextFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

class DescriptorIndexTest {
  private static final String BANK =
      """
      name: "service.proto" package: "bank"
      message_type { name: "Account" field { name: "id" number: 1 type: TYPE_STRING } }
      message_type { name: "Unused" }
      message_type {
        name: "SecretRequest"
        field { name: "how" number: 1 type: TYPE_ENUM type_name: ".bank.SecretMode" }
        field { name: "whose" number: 2 type: TYPE_MESSAGE type_name: ".bank.Account" }
      }
      enum_type { name: "SecretMode" value { name: "SECRET_ALL" number: 0 } }
      service {
        name: "Bank"
        method { name: "Get" input_type: ".bank.Account" output_type: ".bank.Account" }
        method { name: "SecretWipe" input_type: ".bank.SecretRequest" output_type: ".bank.Account" }
      }
      service {
        name: "SecretAdmin"
        method { name: "SecretStop" input_type: ".bank.Account" output_type: ".bank.Account" }
      }
      service {
        name: "Unrouted"
        method { name: "Get" input_type: ".bank.Account" output_type: ".bank.Account" }
      }
      source_code_info { location { leading_comments: "Secret" } }
      """;

  private static List<ServiceDescriptor> services(String text) throws Exception {
    return FileDescriptor.buildFrom(
            TextFormat.parse(text, FileDescriptorProto.class), new FileDescriptor[0])
        .getServices();
  }

  @Test
  void hidden_methods_and_the_types_that_only_they_use_are_not_revealed() throws Exception {
    DescriptorIndex index =
        new DescriptorIndex(
            services(BANK).subList(0, 2), method -> method.getName().startsWith("Secret"));
    assertThat(index.services()).containsExactly("bank.Bank");
    assertThat(List.of("bank.Bank.SecretWipe", "bank.SecretRequest", "bank.Unrouted"))
        .allSatisfy(symbol -> assertThat(index.fileOf(symbol)).isNull());
    assertThat(List.of("bank.Bank.Get", "bank.Account.id", "bank.Unused"))
        .allSatisfy(symbol -> assertThat(index.fileOf(symbol)).isEqualTo("service.proto"));
    FileDescriptorProto file = index.withImports("service.proto").getFirst();
    assertThat(file.toString()).doesNotContainIgnoringCase("secret");
    assertThat(FileDescriptor.buildFrom(file, new FileDescriptor[0]).getServices()).hasSize(1);
  }

  @Test
  void files_of_the_same_name_are_shared_only_if_they_declare_the_same() throws Exception {
    DescriptorIndex index =
        new DescriptorIndex(
            List.of(
                services(BANK).getFirst(),
                services(BANK).getLast(),
                services(BANK.replace("bank", "shop")).getFirst()),
            method -> false);
    assertThat(index.services()).containsExactly("bank.Bank", "bank.Unrouted", "shop.Bank");
    assertThat(index.fileOf("bank.Unrouted")).isEqualTo("service.proto");
    assertThat(index.withImports(index.fileOf("shop.Bank")))
        .map(file -> file.getName() + " " + file.getPackage())
        .containsExactly("2/service.proto shop");
    assertThat(index.withImports("3/service.proto")).isEmpty();
  }
}
