// The texts about security in Brazilian Portuguese, sorted like those of portuguese_table.cpp.

#include "gui/model/text/language.hpp"

namespace glasslog::gui {

std::span<const std::pair<const char*, const char*>> portuguese_texts_of_security() {
    using Text = std::pair<const char*, const char*>;
    static constexpr Text texts[]{
        Text{"TLS fails", "TLS falha"},
        Text{"TLS: changed message", "TLS: mensagem alterada"},
        Text{"accepts the login of %1 (%2)", "aceita o login de %1 (%2)"},
        Text{"an eavesdropper has read records of %1", "um espião leu registros de %1"},
        Text{"an eavesdropper has read the password of %1", "um espião leu a senha de %1"},
        Text{"attacker", "atacante"},
        Text{"certificate", "certificado"},
        Text{"ciphertext", "texto cifrado"},
        Text{"closes a TLS connection: a message was changed",
             "fecha uma conexão TLS: uma mensagem foi alterada"},
        Text{"closes a TLS connection: the certificate %1 has expired",
             "fecha uma conexão TLS: o certificado %1 venceu"},
        Text{"dead-directory", "diretório com defeito"},
        Text{"denied", "negado"},
        Text{"denies %1 %2, by the ACL “%3”", "nega a %1 %2, pela ACL “%3”"},
        Text{"denies %1 %2: no ACL allows it", "nega a %1 %2: nenhuma ACL permite"},
        Text{"eavesdropper", "espião"},
        Text{"forged", "forjado"},
        Text{"has an eavesdropper; %1: %2", "tem um espião; %1: %2"},
        Text{"has expired", "venceu"},
        Text{"has sent %1, but a meddler turns it into %2",
             "enviou %1, mas um intruso o troca por %2"},
        Text{"leaked", "vazou"},
        Text{"logged in", "autenticado"},
        Text{"login rejected", "login rejeitado"},
        Text{"meddler", "intruso"},
        Text{"name leaked", "nome vazou"},
        Text{"password leaked", "senha vazou"},
        Text{"proof leaked", "prova vazou"},
        Text{"rejects a login: %1", "rejeita um login: %1"},
        Text{"✕ certificate", "✕ certificado"}};
    return texts;
}

}  // namespace glasslog::gui
